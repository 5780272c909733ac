package io.mandate.raft;

/** The result of proposing an entry: accepted by the leader, or the reason why not. */
public enum Admission {
    /** The entry is in the leader's log. It may still be lost if the leader changes. */
    ACCEPTED,

    /** This member is not the leader. */
    NOT_LEADER,

    /** The leader is handing over. The next one will be known within an election timeout. */
    HANDING_OVER,

    /** Too many bytes wait to be committed: see {@link RaftOptions#uncommittedBytesMax}. */
    FULL,

    /** The last change of members is not committed yet. */
    CHANGE_UNDER_WAY,

    /**
     * The leader has not committed an entry of its term yet. A change before that could let two majorities decide
     * without each other (Ongaro, "Bug in single-server membership changes", raft-dev, 2015).
     */
    TOO_EARLY,

    /** The change adds or removes more than one voter, which is not allowed (§4.1). */
    TOO_MANY_CHANGES
}
