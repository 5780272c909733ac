package io.mandate.server.raft.group;

import io.mandate.raft.Admission;
import io.mandate.raft.Configuration;
import io.mandate.raft.RaftCore;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Queues changes of a group's Raft configuration on its leader, because Raft allows only one at a time. Each change is
 * computed from the committed configuration, and proposed repeatedly until the Raft core accepts it. Runs on the node's
 * loop.
 */
public final class ConfigurationQueue {
    private static final class Change {
        final UnaryOperator<Configuration> change;
        final CompletableFuture<Configuration> done = new CompletableFuture<>();
        final long deadlineNanos;

        /** The configuration that was proposed in {@link #term}; null until the core has accepted the proposal. */
        @Nullable
        Configuration proposed;

        long term;

        Change(UnaryOperator<Configuration> change, long deadlineNanos) {
            this.change = change;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final Deque<Change> waiting = new ArrayDeque<>();
    private final Runnable wake;

    /** @param wake makes the loop run an iteration */
    ConfigurationQueue(Runnable wake) {
        this.wake = wake;
    }

    /**
     * Queues a change. The future completes with the configuration that {@code change} returns, once that configuration
     * is committed.
     *
     * @param change returns the next configuration, the present one if there is nothing to change, or throws a
     *     {@link ReplicationException} with which the future fails
     */
    public CompletableFuture<Configuration> add(UnaryOperator<Configuration> change, long deadlineNanos) {
        Change added = new Change(change, deadlineNanos);
        waiting.add(added);
        wake.run();
        return added.done;
    }

    /** Proposes or completes the queued changes as far as possible. Must be called in each iteration of the loop. */
    void advance(RaftCore core, boolean leads, long nowNanos) {
        while (!waiting.isEmpty()) {
            Change next = waiting.element();
            try {
                if (!advance(core, leads, nowNanos, next)) {
                    return;
                }
            } catch (ReplicationException refused) {
                next.done.completeExceptionally(refused);
            }
            waiting.remove();
        }
    }

    /** Returns whether the change is complete. */
    private static boolean advance(RaftCore core, boolean leads, long nowNanos, Change next) {
        Configuration present = core.configuration();
        boolean committed = core.isConfigurationCommitted();
        Configuration proposed = next.proposed;
        if (proposed != null && committed && proposed.equals(present)) {
            next.done.complete(present); // also if the leader has removed itself by it
            return true;
        }
        if (proposed != null && (!leads || core.term() != next.term)) {
            throw new ReplicationException(Kind.LEADER_CHANGED, "the leader changed before the members were committed");
        }
        if (!leads) {
            throw ReplicationException.notLeader();
        }
        if (nowNanos - next.deadlineNanos >= 0) {
            throw new ReplicationException(Kind.TIMED_OUT, "no majority has agreed to the change of members in time");
        }
        if (proposed != null || !committed) {
            return false;
        }
        Configuration wanted = next.change.apply(present);
        if (wanted.equals(present)) {
            next.done.complete(present);
            return true;
        }
        if (core.changeMembers(wanted) == Admission.ACCEPTED) {
            next.proposed = wanted;
            next.term = core.term();
        }
        return false;
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }
}
