package io.mandate.keyspace.index;

import io.mandate.keyspace.api.Bytes;

/**
 * The sizes of objects on the heap, with compressed references and an alignment of 8 bytes. With references of 8 bytes
 * (ZGC, or a heap of 32 GB or more) all but the content of arrays takes up to 1.7 times as much.
 */
public final class HeapBytes {
    /** An entry of a skip list: its node, and on average half an index node. */
    public static final int SKIP_LIST_ENTRY = 24 + 12;

    /** A tombstone, and its reference in history. */
    public static final int TOMBSTONE = 32 + 4;

    private static final int REFERENCE = 4;

    /**
     * The overhead of a value in pieces: its {@link Bytes} object, the header of its array of pieces, and the reference
     * to the last piece.
     */
    private static final int PIECES = 16 + 16 + 8;

    private HeapBytes() {}

    /** Returns the heap size of a byte array. An empty array counts as 0, because all empty values share one. */
    public static long array(int length) {
        return length == 0 ? 0 : (16 + length + 7L) & ~7L;
    }

    /** Returns the heap size of a value, which is split into pieces if it is large. */
    public static long value(int length) {
        int whole = length / Bytes.PIECE_BYTES;
        return length <= Bytes.PIECE_BYTES
                ? array(length)
                : whole * (array(Bytes.PIECE_BYTES) + REFERENCE) + array(length % Bytes.PIECE_BYTES) + PIECES;
    }

    /**
     * Returns the most heap that a garbage collector leaves unused around an array. It is 0 up to the size of a piece,
     * which only the array of a key can exceed.
     */
    public static long padding(int length) {
        return length <= Bytes.PIECE_BYTES ? 0 : length;
    }
}
