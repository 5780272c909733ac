package io.mandate.server.memory;

import io.netty.util.internal.PlatformDependent;

/**
 * Divides the memory of a node into {@linkplain Share shares}. Members may have different budgets, so a budget decides
 * what a node admits and answers, and never how an entry of the log changes the data.
 *
 * @param heapBytes the largest heap
 * @param directBytes the most memory outside the heap, in which the buffers of connections are
 */
public record MemoryBudget(long heapBytes, long directBytes) {

    /** So many answers are built at a time. */
    public static final int ANSWERS_AT_ONCE = 2;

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

    /** All that this JVM may use. */
    public static MemoryBudget ofThisJvm() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());
    }

    /** The size of a share, for all groups together. */
    public long bytes(Share share) {
        return (share.onHeap ? heapBytes : directBytes) / Share.PARTS * share.parts;
    }

    /** A new count of the bytes in use of a share. A node has one for each share that it counts. */
    public Allowance allowance(Share share) {
        return new Allowance(share, bytes(share));
    }

    /** The heap that one answer may take: its keys and values, and the objects that hold them. */
    public long answerBytesMax() {
        return Math.min(Integer.MAX_VALUE / 2, Math.min(bytes(Share.ANSWERS), bytes(Share.UNSENT)) / ANSWERS_AT_ONCE);
    }

    /** The launcher's option for a heap that holds so much data. Some collectors keep a thirtieth of a heap free. */
    public static String optionFor(long dataBytes) {
        long megabytes = (dataBytes >> 20) * (Share.PARTS / Share.DATA.parts);
        return "MANDATE_JAVA_OPTS=-Xmx" + (megabytes + megabytes / 16 + 1) + "m";
    }
}
