package io.mandate.server.memory;

/**
 * The size of a store's data, and the quota and the heap with which a node serves them and can go on writing.
 *
 * @param bytes what the space quota counts
 * @param memoryBytes what {@link Share#DATA} counts, which includes leases and users
 * @param largestBytes of a key with its value; 0 if that is unknown
 */
public record DataSize(long bytes, long memoryBytes, long largestBytes) {
    public static final DataSize NONE = new DataSize(0, 0, 0);

    /** The leader's deadline of a lease, in arrays that double as they grow. Any member may become the leader. */
    public static final int LEASE_CLOCK_BYTES = 128;

    /** A write is admitted only if the heap has room for so many copies of it. */
    public static final int COPIES = 16;

    /** The data can grow by one of so many parts. */
    private static final int GROWTH_PARTS = 4;

    /** Less would hold small data, but few calls and watchers. */
    private static final int HEAP_MEGABYTES_MIN = 128;

    /** The larger of each figure. */
    public DataSize max(DataSize other) {
        return new DataSize(
                Math.max(bytes, other.bytes),
                Math.max(memoryBytes, other.memoryBytes),
                Math.max(largestBytes, other.largestBytes));
    }

    /** Groups have equal parts of the quota and the heap, so a store needs those of its largest group for each. */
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

    /** A heap that {@link #fits}, under every collector. */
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
