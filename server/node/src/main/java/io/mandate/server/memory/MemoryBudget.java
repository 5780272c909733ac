package io.mandate.server.memory;

/**
 * Divides the memory of a node into {@linkplain Share shares}. Members may have different budgets, so a budget decides
 * what a node admits and answers, and never how an entry of the log changes the data.
 *
 * <p>A request that is larger than its share is served when it is alone, so a small heap is slow with large values but
 * does not refuse them, except in JSON. The check of whether a node's data fit asks the JVM how full the heap is,
 * because an estimate could refuse data that the node has held before.
 *
 * @param heapBytes the largest heap
 * @param directBytes the most memory outside the heap, in which the buffers of connections are
 */
public record MemoryBudget(long heapBytes, long directBytes) {

    /** The number of largest responses that must fit into memory at once. */
    public static final int ANSWERS_AT_ONCE = 2;

    private static final int COLLECT_PERCENT = 92;
    private static final int FULL_PERCENT = 88;

    public MemoryBudget {
        if (heapBytes < Share.PARTS || directBytes < Share.PARTS) {
            throw new IllegalArgumentException("a budget of " + heapBytes + " bytes of heap and " + directBytes
                    + " of direct memory is too small: each must be " + Share.PARTS + " or more");
        }
    }

    /** A budget with as much direct memory as heap, which is the JVM's default. */
    public static MemoryBudget ofHeap(long heapBytes) {
        return new MemoryBudget(heapBytes, heapBytes);
    }

    /**
     * The budget of this JVM: its maximum heap, and its direct memory up to the size of the heap. Any further direct
     * memory is left to the buffer pools.
     */
    public static MemoryBudget ofThisJvm() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return new MemoryBudget(heapBytes, Math.min(heapBytes, DirectMemory.BYTES_MAX));
    }

    /** The size of a share, for all groups together. */
    public long bytes(Share share) {
        return (share.onHeap ? heapBytes : directBytes) / Share.PARTS * share.parts;
    }

    /** A new count of the bytes in use of a share. A node has one for each share that it counts. */
    public Allowance allowance(Share share) {
        return new Allowance(share, bytes(share));
    }

    /** Counts the references of which {@link LongAnswer}s consist. They have half of the share of answers. */
    public Allowance allowanceOfLongAnswers() {
        return new Allowance(Share.ANSWERS, bytes(Share.ANSWERS) / 2);
    }

    /** The space quota of a node that is configured with {@code wantedBytes}. */
    public long quotaBytes(long wantedBytes) {
        return Math.min(wantedBytes, bytes(Share.DATA));
    }

    /** The heap that one answer may take: its keys and values, and the objects that hold them. */
    public long answerBytesMax() {
        return Math.min(Integer.MAX_VALUE / 2, Math.min(bytes(Share.ANSWERS), bytes(Share.UNSENT)) / ANSWERS_AT_ONCE);
    }

    /**
     * The most bytes that may wait to be sent to one other member. The share is divided by four, the number of other
     * members in a cluster of five.
     */
    public int peerBytesMax() {
        return (int) Math.min(32 << 20, bytes(Share.PEERS) / 4);
    }

    /** How many things of a size a share holds, up to {@code wanted}, and at least one. */
    public int count(Share share, int bytesOfEach, int wanted) {
        return (int) Math.max(1, Math.min(wanted, bytes(share) / bytesOfEach));
    }

    /**
     * Ends the loading or the growth of data before the JVM runs out of memory. Data within their share always pass.
     * Beyond the share, the actual use of the heap decides, because the computed size overstates tombstones several
     * times, and a node must be able to load any data that it has held before.
     *
     * @param groupBytes the size of one group's data so far
     * @throws NotEnoughMemoryException if the heap is nearly full after a collection
     */
    public void requireRoomFor(long groupBytes, int groups) {
        if (groupBytes <= bytes(Share.DATA) / groups || !isHeapAbove(COLLECT_PERCENT)) {
            return;
        }
        System.gc();
        if (isHeapAbove(FULL_PERCENT)) {
            throw new NotEnoughMemoryException("the data do not fit into the heap of " + (heapBytes >> 20)
                    + " MB: they are at least " + ((groupBytes * groups) >> 20)
                    + " MB. Use the heap of the other members,"
                    + " which is twice their quota, and at least " + optionFor(groupBytes * groups));
        }
    }

    private static boolean isHeapAbove(int percent) {
        Runtime jvm = Runtime.getRuntime();
        return jvm.totalMemory() - jvm.freeMemory() > jvm.maxMemory() / 100 * percent;
    }

    /**
     * The heap in megabytes whose data share holds {@code dataBytes}. It adds a sixteenth, because some collectors keep
     * a thirtieth of the heap free.
     */
    public static long heapMegabytesFor(long dataBytes) {
        long megabytes = (dataBytes >> 20) * (Share.PARTS / Share.DATA.parts);
        return megabytes + megabytes / 16 + 1;
    }

    /** The launcher's option for {@link #heapMegabytesFor}. */
    public static String optionFor(long dataBytes) {
        return "MANDATE_JAVA_OPTS=-Xmx" + heapMegabytesFor(dataBytes) + "m";
    }
}
