package io.mandate.server.backup.etcd;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.MalformedDataException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A node of one of bbolt's B+ trees. The numbers are widths in bytes; an offset counts from the start of its element.
 *
 * <pre>
 * page    number 8, kind 2, elements 2, further pages 4, the elements, their keys and values
 * branch  offset 4, key length 4, child page 8
 * leaf    flags 4, offset 4, key length 4, value length 4
 * </pre>
 */
final class BoltPage {
    static final int HEADER_BYTES = 16;
    static final int FURTHER_PAGES_AT = 12;

    private static final int KIND_AT = 8;
    private static final int COUNT_AT = 10;
    private static final int ELEMENT_BYTES = 16;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int BUCKET_FLAG = 1;

    /** An element of a leaf. The value of a bucket says where its tree is. */
    record Entry(Bytes key, Bytes value, boolean isBucket) {}

    private final String name;
    private final ByteBuffer bytes;

    /** @param name for messages */
    BoltPage(String name, ByteBuffer bytes) {
        this.name = name;
        this.bytes = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
        if (this.bytes.limit() < HEADER_BYTES || element(count()) > this.bytes.limit()) {
            throw new MalformedDataException(name + " is too short for its elements");
        }
        if (!isLeaf() && (this.bytes.getShort(KIND_AT) != BRANCH || count() == 0)) {
            throw new MalformedDataException(name + " is neither a leaf nor a branch with children");
        }
    }

    boolean isLeaf() {
        return bytes.getShort(KIND_AT) == LEAF;
    }

    int count() {
        return Short.toUnsignedInt(bytes.getShort(COUNT_AT));
    }

    long child(int index) {
        return bytes.getLong(element(index) + 2 * Integer.BYTES);
    }

    Entry entry(int index) {
        long flags = field(index, 0);
        long keyAt = element(index) + field(index, 1);
        long valueAt = keyAt + field(index, 2);
        long end = valueAt + field(index, 3);
        if (keyAt < element(count()) || end > bytes.limit()) {
            throw new MalformedDataException("element " + index + " of " + name + " lies outside of its data");
        }
        if (flags > BUCKET_FLAG) {
            throw new UnknownContentException("the flags " + flags + " in " + name);
        }
        return new Entry(copy(keyAt, valueAt), copy(valueAt, end), flags == BUCKET_FLAG);
    }

    private static int element(int index) {
        return HEADER_BYTES + index * ELEMENT_BYTES;
    }

    private long field(int index, int field) {
        return Integer.toUnsignedLong(bytes.getInt(element(index) + field * Integer.BYTES));
    }

    private Bytes copy(long from, long to) {
        byte[] copy = new byte[(int) (to - from)];
        bytes.get((int) from, copy);
        return Bytes.owning(copy);
    }
}
