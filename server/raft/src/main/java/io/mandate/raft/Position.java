package io.mandate.raft;

/**
 * A place in the log: the index of an entry and the Raft term in which it was made. Two logs that have an entry at the
 * same position are equal up to it (Raft thesis §3.5, Log Matching).
 */
public record Position(long index, long term) {
    /** The place before the first entry. */
    public static final Position ZERO = new Position(0, 0);

    public Position {
        if (index < 0 || term < 0) {
            throw new IllegalArgumentException("index " + index + " and term " + term + " must not be negative");
        }
    }

    /** Whether a log that ends here is at least as up-to-date as one that ends at {@code other} (§3.6.1). */
    boolean isUpToDateWith(Position other) {
        return term > other.term || (term == other.term && index >= other.index);
    }

    @Override
    public String toString() {
        return index + "/" + term;
    }
}
