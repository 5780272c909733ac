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

    /** The {@link Bytes} of a large value, the header of its array of pieces, and the last reference in it. */
    private static final int PIECES = 16 + 16 + 8;

    private HeapBytes() {}

    /** An array of bytes; all empty ones are the same. */
    public static long array(int length) {
        return length == 0 ? 0 : (16 + length + 7L) & ~7L;
    }

    /** A value, which has an array of pieces if it is large. */
    public static long value(int length) {
        int whole = length / Bytes.PIECE_BYTES;
        return length <= Bytes.PIECE_BYTES
                ? array(length)
                : whole * (array(Bytes.PIECE_BYTES) + REFERENCE) + array(length % Bytes.PIECE_BYTES) + PIECES;
    }

    /** The most that a collector leaves empty around an array. Only a key can be larger than a piece. */
    public static long padding(int length) {
        return length <= Bytes.PIECE_BYTES ? 0 : length;
    }
}
