package io.mandate.server.memory;

/**
 * The size limits for one group's responses on this node, in bytes, derived from the {@link MemoryBudget}. The first
 * two count keys, values and a constant for each key-value.
 *
 * @param readBytesMax the events of one revision for a watcher, if they are built whole
 * @param writeBytesMax the answer to a write, which may have to travel from the leader in one message
 * @param keptBytesMax all answers that are kept for retries
 */
public record AnswerLimits(long readBytesMax, int writeBytesMax, int keptBytesMax) {
    /** An answer up to this size is part of the memory of its call, and is not counted by itself. */
    public static final int UNCOUNTED_BYTES_MAX = 1 << 10;

    /**
     * The upper limit for the answer to a write. It leaves a quarter of the largest message between nodes to the other
     * outcomes of a batch.
     */
    private static final int WRITE_BYTES_MAX = 48 << 20;

    private static final int KEPT_BYTES_MAX = 64 << 20;

    /** Responses that are stored for retries may take a sixteenth of the memory for data. */
    private static final int KEPT_PARTS = 16;

    private static final int WHOLE_BYTES_MAX = 16 << 20;

    /** Above this size, the answer to a read is a {@link LongAnswer}: that takes less memory, but needs a pin. */
    public long wholeBytesMax() {
        return Math.min(WHOLE_BYTES_MAX, readBytesMax / 4);
    }

    /**
     * Derives the limits from a budget. However small that is, the largest value fits into any answer, and into an
     * event together with the key's previous value.
     */
    public static AnswerLimits of(MemoryBudget memory, int groups, int requestBytesMax) {
        long valueBytes = (long) requestBytesMax + UNCOUNTED_BYTES_MAX;
        long read = Math.max(memory.answerBytesMax(), 2 * valueBytes);
        long kept = Math.max(memory.bytes(Share.DATA) / KEPT_PARTS / groups, valueBytes);
        return new AnswerLimits(read, (int) Math.min(read, WRITE_BYTES_MAX), (int) Math.min(kept, KEPT_BYTES_MAX));
    }
}
