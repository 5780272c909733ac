package io.mandate.raft;

/**
 * A member's current role: follower, candidate or leader, with the state that only this role needs. {@link RaftCore}
 * makes the transitions.
 */
sealed interface Role permits Follower, Candidate, Leader {
    /** The known leader, or {@link HardState#NOBODY}. */
    long leader();

    /** When something is due; the caller then calls {@link RaftCore#ready}. */
    long dueNanos();

    /** Gives an election more time, because this member's disk has held it up for so long. */
    default void postpone(long nanos) {}
}
