package io.mandate.server.raft;

import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import java.util.List;
import java.util.function.Supplier;

/**
 * Notified of a replica's transitions, in order, on the thread that applies commands: implementations must return at
 * once.
 */
public interface StateMachineListener {

    /**
     * Called after requests were applied and their revisions are visible to readers. The batch may be only a part of a
     * log entry. If a request asks for key-values, its outcome here has only the revision. The events of a large change
     * are {@linkplain Applied#omitted omitted}.
     */
    default void applied(long term, List<Applied> batch) {}

    /**
     * Called right after a command of the check that all replicas have equal data was applied.
     *
     * @param capture captures the keyspace as it is at this step; may only be used during this call
     */
    default void compared(Comparison step, Supplier<KeyspaceSnapshot> capture) {}

    /** The keyspace was replaced by a leader's snapshot: state derived from earlier events must be derived again. */
    default void restored() {}

    /** This node became the leader, and has applied everything committed in earlier terms. */
    default void leadershipGained(long term) {}

    /**
     * Whether this listener has clients, such as watchers, that must be notified of changes as soon as they are
     * committed. If no listener has, a follower may learn of a commit only with the next heartbeat.
     */
    default boolean isWaiting() {
        return false;
    }

    /** This node no longer leads. */
    default void leadershipLost() {}
}
