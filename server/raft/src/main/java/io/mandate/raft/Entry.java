package io.mandate.raft;

/** An entry of the log. */
public record Entry(long index, long term, Content content) {
    /** What an entry takes besides its content: in a message, in the log, and about as much in memory. */
    private static final int OVERHEAD_BYTES = 32;

    public Position position() {
        return new Position(index, term);
    }

    int bytes() {
        return OVERHEAD_BYTES + content.bytes();
    }

    @Override
    public String toString() {
        return index + "/" + term + " " + content;
    }
}
