package io.mandate.keyspace.api;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * An immutable byte string, ordered as unsigned bytes, which is the order of keys. Records have this type instead of
 * arrays, so that they are immutable and comparable. Thread-safe.
 *
 * <p>A large value is split into several small arrays, so that the heap it takes matches its length with every garbage
 * collector. G1 and Shenandoah give a large array whole regions, and ZGC whole pages, of which up to half stays empty.
 * G1 also never moves such an array, which fragments the heap.
 */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    /** One zero byte: the smallest key, and the end of a range without an upper bound. */
    public static final Bytes ZERO = new Bytes(new byte[1]);

    /** The size of all pieces but the last: a 32nd of G1's smallest region, less the header of an array. */
    public static final int PIECE_BYTES = (32 << 10) - 16;

    /** One array ({@code byte[]}), or two pieces or more ({@code byte[][]}). */
    private final Object content;

    private Bytes(Object content) {
        this.content = content;
    }

    /** Copies {@code bytes}. */
    public static Bytes copyOf(byte... bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
    }

    /** Wraps {@code bytes} without copying it; the caller must not change the array afterwards. */
    public static Bytes owning(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes);
    }

    /** The UTF-8 form of {@code text}. */
    public static Bytes utf8(String text) {
        return owning(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A source of bytes, which fills a target array with its content from an offset on. */
    public interface Origin {
        void copy(int offset, byte[] target);
    }

    /**
     * Copies {@code size} bytes from the origin, from first to last. More than {@link #PIECE_BYTES} are split into
     * pieces.
     */
    public static Bytes inPieces(int size, Origin origin) {
        if (size <= PIECE_BYTES) {
            byte[] array = new byte[size];
            origin.copy(0, array);
            return owning(array);
        }
        byte[][] pieces = new byte[(size - 1) / PIECE_BYTES + 1][];
        for (int i = 0; i < pieces.length; i++) {
            pieces[i] = new byte[Math.min(PIECE_BYTES, size - i * PIECE_BYTES)];
            origin.copy(i * PIECE_BYTES, pieces[i]);
        }
        return new Bytes(pieces);
    }

    /** Returns the same content, split into pieces if it is in one array that is larger than {@link #PIECE_BYTES}. */
    public Bytes inPieces() {
        return content instanceof byte[] array && array.length > PIECE_BYTES
                ? inPieces(array.length, (offset, piece) -> System.arraycopy(array, offset, piece, 0, piece.length))
                : this;
    }

    public boolean hasPieces() {
        return !(content instanceof byte[]);
    }

    /** The arrays that hold the content, in their order; they must not be changed. */
    public List<byte[]> sharedPieces() {
        return content instanceof byte[] array ? List.of(array) : List.of((byte[][]) content);
    }

    public int size() {
        if (content instanceof byte[] array) {
            return array.length;
        }
        byte[][] pieces = (byte[][]) content;
        return (pieces.length - 1) * PIECE_BYTES + pieces[pieces.length - 1].length;
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /** A copy of the content. */
    public byte[] toArray() {
        ByteBuffer copy = ByteBuffer.allocate(size());
        sharedPieces().forEach(copy::put);
        return copy.array();
    }

    /**
     * Returns the backing array without copying it, for codecs; it must not be changed. If the content is in pieces,
     * they are copied into one new array.
     */
    public byte[] sharedArray() {
        return content instanceof byte[] array ? array : toArray();
    }

    @Override
    public int compareTo(Bytes other) {
        if (content instanceof byte[] array && other.content instanceof byte[] otherArray) {
            return Arrays.compareUnsigned(array, otherArray);
        }
        int common = Math.min(size(), other.size());
        for (int offset = 0; offset < common; offset += PIECE_BYTES) {
            int length = Math.min(PIECE_BYTES, common - offset);
            int from = hasPieces() ? 0 : offset;
            int otherFrom = other.hasPieces() ? 0 : offset;
            int order = Arrays.compareUnsigned(
                    arrayAt(offset), from, from + length, other.arrayAt(offset), otherFrom, otherFrom + length);
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(size(), other.size());
    }

    private byte[] arrayAt(int offset) {
        return content instanceof byte[] array ? array : ((byte[][]) content)[offset / PIECE_BYTES];
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Bytes bytes && size() == bytes.size() && compareTo(bytes) == 0);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sharedArray());
    }

    /** Printable ASCII characters unchanged, other bytes as {@code \xNN}. */
    @Override
    public String toString() {
        byte[] array = sharedArray();
        StringBuilder text = new StringBuilder(array.length + 8);
        for (byte b : array) {
            if (b >= 0x20 && b < 0x7f && b != '\\') {
                text.append((char) b);
            } else {
                text.append("\\x")
                        .append(Character.forDigit((b >> 4) & 0xf, 16))
                        .append(Character.forDigit(b & 0xf, 16));
            }
        }
        return text.toString();
    }
}
