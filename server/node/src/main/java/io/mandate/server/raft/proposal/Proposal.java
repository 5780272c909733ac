package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.AnswerBound;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.server.raft.ReplicationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A write on its way through Raft: the request, its encoded size, and the future for its outcome. It must be completed
 * through its own methods and not through the future, because they also release its place in {@link PendingProposals}.
 */
public final class Proposal {
    /** The {@code abandoned} check for a request whose caller never cancels. */
    public static final BooleanSupplier AWAITED = () -> false;

    public final Request request;
    final int bytes;
    final int weight;
    final long deadlineNanos;
    public final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private final PendingProposals pending;
    private final BooleanSupplier abandoned;

    /** Whether its duration is measured; used on the loop only. */
    boolean timed;

    private boolean ended;

    Proposal(Request request, int bytes, long deadlineNanos, PendingProposals pending) {
        this(request, bytes, deadlineNanos, pending, AWAITED);
    }

    Proposal(Request request, int bytes, long deadlineNanos, PendingProposals pending, BooleanSupplier abandoned) {
        this.abandoned = abandoned;
        this.request = request;
        this.bytes = bytes;
        this.weight = pending.weightOf(request, bytes);
        this.deadlineNanos = deadlineNanos;
        this.pending = pending;
    }

    /**
     * Whether this proposal overtakes others in the queue, as grants and expiries of leases do. A process can do
     * nothing until it has a lease, and the keys of a dead process block others until its lease has expired. A request
     * with a request id is never urgent. It must keep its order, because the store forgets the answers to older ids.
     */
    boolean isUrgent() {
        return (request.command() instanceof Command.LeaseGrant || request.command() instanceof Command.LeaseExpire)
                && request.id() == null;
    }

    /**
     * Fails the proposal if its caller has cancelled, and returns whether it did. Must not be called once the request
     * may be in a log.
     */
    boolean dropIfAbandoned() {
        if (!abandoned.getAsBoolean()) {
            return false;
        }
        fail(new ReplicationException(ReplicationException.Kind.TIMED_OUT, "the caller has left"));
        return true;
    }

    /**
     * Returns the size of the largest answer for which the client's node has reserved memory; 0 if it has reserved
     * none.
     */
    int answerRoomBytes() {
        return request.answerBound().equals(AnswerBound.NONE)
                ? 0
                : request.answerBound().bytes();
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /** Completes the proposal; no effect if it has completed or failed. */
    public void complete(Outcome result) {
        if (end()) {
            pending.completed(weight, false); // first, or the caller's next request could find no room
            outcome.complete(result);
        }
    }

    /** Fails a proposal that was not admitted, and so is not counted. */
    void refuse(ReplicationException reason) {
        if (end()) {
            outcome.completeExceptionally(reason);
        }
    }

    /** Fails the proposal; no effect if it has completed or failed. */
    public void fail(ReplicationException failure) {
        if (end()) {
            pending.completed(weight, true);
            outcome.completeExceptionally(failure);
        }
    }

    /** Marks the proposal as ended, and returns true only the first time. */
    private synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }
}
