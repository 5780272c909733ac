package io.mandate.raft;

/**
 * The latest Raft term that a member has seen, the candidate that it voted for in that term (§3.4), and what its disk
 * may have lost. It must be durable before the member tells anybody. etcd's Raft calls it the HardState, which there
 * also has the committed index.
 *
 * @param vote the candidate's id, or {@link #NOBODY}
 * @param doubt the last entry that the member may have acknowledged and lost; {@link Position#ZERO} if it has lost
 *     nothing, {@link #UNBOUNDED} if it may have lost any entry and any vote
 */
public record Ballot(long term, long vote, Position doubt) {
    /** The id of no member. */
    public static final long NOBODY = 0;

    /** The doubt of a member whose disk has gone back in time: no log reaches it. */
    public static final Position UNBOUNDED = new Position(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The ballot of a member that has never taken part. */
    public static final Ballot FIRST = new Ballot(0, NOBODY);

    public Ballot {
        if (term < 0) {
            throw new IllegalArgumentException("term " + term + " is negative");
        }
    }

    /** The ballot of a member that has lost nothing. */
    public Ballot(long term, long vote) {
        this(term, vote, Position.ZERO);
    }

    /**
     * The ballot with which a member must start if a write is found incomplete after which it had this ballot, and a
     * log that ended at {@code last}: it may have acknowledged the write before the disk damaged it.
     */
    public Ballot ifLost(Position last) {
        return doubt.isUpToDateWith(last) ? this : withDoubt(last);
    }

    public boolean hasDoubt() {
        return doubt.index() > 0;
    }

    /** Whether the member counts towards no majority, until a leader has found a bound for its doubt. */
    public boolean isRecovering() {
        return doubt.index() == UNBOUNDED.index();
    }

    boolean allows(long candidate) {
        return vote == NOBODY || vote == candidate;
    }

    /** Whether a candidate whose log ends here has all that this member may have lost, if it was committed. */
    boolean vouchesFor(Position last) {
        return last.isUpToDateWith(doubt);
    }

    /** Whether the member's own log, which is on its disk up to here, has made up for what it may have lost. */
    boolean isSettledBy(Position durable) {
        return durable.isUpToDateWith(doubt);
    }

    Ballot with(long nextTerm, long nextVote) {
        return new Ballot(nextTerm, nextVote, doubt);
    }

    Ballot withDoubt(Position next) {
        return new Ballot(term, vote, next);
    }
}
