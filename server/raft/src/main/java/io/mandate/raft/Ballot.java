package io.mandate.raft;

/**
 * The latest Raft term that a member has seen, and the candidate that it voted for in that term (§3.4). It must be
 * durable before the member tells anybody. etcd's Raft calls it the HardState, which there also has the committed
 * index.
 *
 * @param vote the candidate's id, or {@link #NOBODY}
 */
public record Ballot(long term, long vote) {
    /** The id of no member. */
    public static final long NOBODY = 0;

    /** The ballot of a member that has never taken part. */
    public static final Ballot FIRST = new Ballot(0, NOBODY);

    public Ballot {
        if (term < 0) {
            throw new IllegalArgumentException("term " + term + " is negative");
        }
    }

    boolean allows(long candidate) {
        return vote == NOBODY || vote == candidate;
    }
}
