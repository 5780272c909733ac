package io.mandate.raft;

/**
 * A member's current role: follower, candidate or leader, with the state that only this role needs. {@link RaftCore}
 * makes the transitions.
 */
sealed interface Role permits Follower, Candidate, Leader {
    /** The known leader, or {@link HardState#NOBODY}. */
    long leader();

    /** Returns when the next heartbeat or election is due. The caller must then call {@link RaftCore#ready}. */
    long dueNanos();

    /** Extends the election timeout by {@code nanos}, because this member's disk has delayed the election. */
    default void postpone(long nanos) {}
}
