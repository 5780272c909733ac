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
     * Requests were applied, perhaps only a part of an entry; their revisions are visible to readers. The outcome of a
     * request that asks for key-values is only its revision, and the events of a large change are
     * {@linkplain Applied#omitted omitted}.
     */
    default void applied(long term, List<Applied> batch) {}

    /**
     * A step of a comparison was applied just now.
     *
     * @param capture captures the keyspace as it is at this step; may only be used during this call
     */
    default void compared(Comparison step, Supplier<KeyspaceSnapshot> capture) {}

    /** The keyspace was replaced by a leader's snapshot: state derived from earlier events must be derived again. */
    default void restored() {}

    /** This node became the leader, and has applied everything committed in earlier terms. */
    default void leadershipGained(long term) {}

    /**
     * Whether somebody waits for changes, who must be notified as soon as they are committed. If nobody does, a
     * follower may learn of them with the next heartbeat.
     */
    default boolean isWaiting() {
        return false;
    }

    /** This node no longer leads. */
    default void leadershipLost() {}
}
