package io.mandate.raft;

/** What a member is at the moment, with the data that only this role has. {@link RaftCore} has the transitions. */
sealed interface Role permits Follower, Candidate, Leader {
    /** The known leader, or {@link Ballot#NOBODY}. */
    long leader();

    /** When something is due; the caller then calls {@link RaftCore#ready}. */
    long dueNanos();

    /** Gives an election more time, because this member's disk has held it up for so long. */
    default void postpone(long nanos) {}
}
