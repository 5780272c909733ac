package io.mandate.server.memory;

/**
 * The measured size of a store's data. It computes the space quota and the heap that a node needs to hold the data with
 * room for further writes.
 *
 * @param bytes what the space quota counts
 * @param memoryBytes what {@link Share#DATA} counts, which includes leases and users
 * @param largestBytes the size of the largest key together with its value; 0 if that is unknown
 */
public record DataSize(long bytes, long memoryBytes, long largestBytes) {
    public static final DataSize NONE = new DataSize(0, 0, 0);

    /**
     * The heap that the leader needs to track one lease's deadline, in arrays that double as they grow. Every member
     * counts it, because any member may become the leader.
     */
    public static final int LEASE_CLOCK_BYTES = 128;

    /** A write is admitted only if the heap has room for this many copies of it. */
    public static final int COPIES = 16;

    /** The recommended quota and heap let the data grow by a quarter. */
    private static final int GROWTH_PARTS = 4;

    /** The smallest recommended heap. A smaller one would hold a small store, but few calls and watchers. */
    private static final int HEAP_MEGABYTES_MIN = 128;

    /** The larger of each figure. */
    public DataSize max(DataSize other) {
        return new DataSize(
                Math.max(bytes, other.bytes),
                Math.max(memoryBytes, other.memoryBytes),
                Math.max(largestBytes, other.largestBytes));
    }

    /**
     * Scales the size of the largest group to the whole store, because quota and heap are divided equally among the
     * groups.
     */
    public DataSize times(int groups) {
        return new DataSize(bytes * groups, memoryBytes * groups, largestBytes);
    }

    /** The space quota that leaves room to write. */
    public long quotaBytes() {
        return bytes + bytes / GROWTH_PARTS;
    }

    private long shareBytes() {
        return memoryBytes + Math.max(memoryBytes / GROWTH_PARTS, COPIES * largestBytes);
    }

    /** Whether a heap leaves room to write. */
    public boolean fits(MemoryBudget memory) {
        return shareBytes() <= memory.bytes(Share.DATA);
    }

    /** The recommended heap in megabytes, which {@link #fits} with every garbage collector. */
    public long heapMegabytes() {
        return Math.max(HEAP_MEGABYTES_MIN, MemoryBudget.heapMegabytesFor(shareBytes() + (1 << 20)));
    }

    /** The launcher's option for {@link #heapMegabytes}. */
    public String heapOption() {
        return "MANDATE_JAVA_OPTS=-Xmx" + heapMegabytes() + "m";
    }

    /** The size for people, rounded up. */
    public String text() {
        return ((bytes + (1 << 20) - 1) >> 20) + " MB";
    }
}
