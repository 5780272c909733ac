package io.mandate.server.raft;

import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import java.util.concurrent.CompletableFuture;

/**
 * A request that waits for its outcome, with its encoded size. Counted by {@link PendingProposals} until it completes,
 * so it is completed by its own methods only.
 */
final class Proposal {
    final Request request;
    final int bytes;
    final long deadlineNanos;
    final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private final PendingProposals pending;

    /** Whether its duration is measured; used on the loop only. */
    boolean timed;

    Proposal(Request request, int bytes, long deadlineNanos, PendingProposals pending) {
        this.request = request;
        this.bytes = bytes;
        this.deadlineNanos = deadlineNanos;
        this.pending = pending;
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /** Completes the proposal; no effect if it has completed or failed. */
    void complete(Outcome result) {
        if (outcome.complete(result)) {
            pending.completed(bytes, false);
        }
    }

    /** Fails a proposal that was not admitted, and so is not counted. */
    void refuse(ReplicationException reason) {
        outcome.completeExceptionally(reason);
    }

    /** Fails the proposal; no effect if it has completed or failed. */
    void fail(ReplicationException failure) {
        if (outcome.completeExceptionally(failure)) {
            pending.completed(bytes, true);
        }
    }
}
