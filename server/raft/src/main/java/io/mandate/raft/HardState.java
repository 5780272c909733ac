package io.mandate.raft;

/**
 * The state that a member must make durable before it sends messages: its current term and its vote in that term (Raft
 * thesis §3.4). Unlike etcd's HardState it has no commit index, and it records whether the member's log is possibly
 * truncated, by a torn write or a rolled-back disk.
 *
 * @param vote the candidate's id, or {@link #NOBODY}
 * @param possiblyLost the last entry that the member may have acknowledged and lost; {@link Position#ZERO} if it has
 *     lost nothing, {@link #UNBOUNDED} if it may have lost any entry and any vote
 */
public record HardState(long term, long vote, Position possiblyLost) {
    /** The id of no member. */
    public static final long NOBODY = 0;

    /**
     * The value of {@code possiblyLost} after a rollback of the disk, when anything may be lost. It is beyond the end
     * of every log.
     */
    public static final Position UNBOUNDED = new Position(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The hard state of a new member, which has seen no term and cast no vote. */
    public static final HardState FIRST = new HardState(0, NOBODY);

    public HardState {
        if (term < 0) {
            throw new IllegalArgumentException("term " + term + " is negative");
        }
    }

    /** The hard state of a member that has lost nothing. */
    public HardState(long term, long vote) {
        this(term, vote, Position.ZERO);
    }

    /**
     * The state with which the member must restart if the write that ends its log at {@code last} is found incomplete.
     * It marks the entries up to there as possibly lost, because the member may have acknowledged them before the disk
     * damaged them.
     */
    public HardState ifLost(Position last) {
        return possiblyLost.isUpToDateWith(last) ? this : withPossiblyLost(last);
    }

    public boolean isPossiblyTruncated() {
        return possiblyLost.index() > 0;
    }

    /**
     * Whether the member's disk was rolled back. It then counts towards no majority until a leader has told it how much
     * it may have lost.
     */
    public boolean isRecovering() {
        return possiblyLost.index() == UNBOUNDED.index();
    }

    boolean allows(long candidate) {
        return vote == NOBODY || vote == candidate;
    }

    /**
     * Whether a candidate whose log ends at {@code last} certainly has every committed entry that this member may have
     * lost.
     */
    boolean vouchesFor(Position last) {
        return last.isUpToDateWith(possiblyLost);
    }

    /** Whether the member's log, which is durable up to this position, again covers all that it may have lost. */
    boolean isSettledBy(Position durable) {
        return durable.isUpToDateWith(possiblyLost);
    }

    HardState with(long nextTerm, long nextVote) {
        return new HardState(nextTerm, nextVote, possiblyLost);
    }

    HardState withPossiblyLost(Position next) {
        return new HardState(term, vote, next);
    }
}
