package io.mandate.keyspace.index;

/**
 * The sizes of objects on the heap, with compressed references and an alignment of 8 bytes. With references of 8 bytes
 * (ZGC, or a heap of 32 GB or more) all but the content of arrays takes up to 1.7 times as much.
 */
public final class HeapBytes {
    /** An entry of a skip list: its node, and on average half an index node. */
    public static final int SKIP_LIST_ENTRY = 24 + 12;

    /** A tombstone, and its reference in history. */
    public static final int TOMBSTONE = 32 + 4;

    private HeapBytes() {}

    /** An array of bytes; all empty ones are the same. */
    public static long array(int length) {
        return length == 0 ? 0 : (16 + length + 7L) & ~7L;
    }
}
