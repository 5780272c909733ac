package io.mandate.server.migration;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of a log of version 1, opened for reading only. Its records begin at multiples of 8 bytes:
 *
 * <pre>
 *   checksum (4) | payload length (4) | type (4) | group (4) | index (8) | batch start (4) | payload
 * </pre>
 *
 * The checksum is the CRC32C of the file's sequence number, the record's offset, and the rest of the record. The batch
 * start is the offset of the first record that shared an fsync with this one.
 */
final class OldSegment implements Closeable {
    private static final int HEADER_BYTES = 28;
    private static final int PAYLOAD_BYTES_MAX = 16 << 20;
    private static final int ALIGNMENT = 8;
    private static final int WINDOW_BYTES = 64 << 10;

    /** The types of records; the code of each is its position, from 1. */
    enum Type {
        /** Index: the file's sequence number; group: the version; payload: the number of GROUP records that follow. */
        SEGMENT,
        /** What the earlier files add up to. Index: the group's first entry; payload: the index after its last. */
        GROUP,
        ENTRY,
        MARKED_ENTRY,
        /** An entry of an earlier file, which could then be deleted. */
        COPY,
        MARKED_COPY,
        /** Index: the first entry kept. */
        TRUNCATE_PREFIX,
        /** Index: the last entry kept. */
        TRUNCATE_SUFFIX,
        /** Drops all entries. Index: the next entry. */
        RESET,
        /** The end of a file, written after the next file was created. */
        SEAL
    }

    private static final Type[] TYPES = Type.values();

    /**
     * A record whose checksum is right.
     *
     * @param payload valid until the next record is read
     * @param end the offset of the next record
     */
    record Item(Type type, int group, long index, int batchStart, ByteBuffer payload, int end) {}

    private final Path file;
    private final long sequence;
    private final FileChannel channel;
    private final long size;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private int windowStart;

    OldSegment(Path file, long sequence) throws IOException {
        this.file = file;
        this.sequence = sequence;
        this.channel = FileChannel.open(file);
        this.size = Math.min(channel.size(), Integer.MAX_VALUE - HEADER_BYTES);
    }

    long sequence() {
        return sequence;
    }

    /** The record at an offset; null if none was written there, or it is incomplete. */
    @Nullable
    Item at(int offset) throws IOException {
        if (offset + HEADER_BYTES > size) {
            return null;
        }
        ByteBuffer header = bytes(offset, HEADER_BYTES);
        int length = header.getInt(4);
        int code = header.getInt(8);
        if (code < 1 || code > TYPES.length || length < 0 || length > PAYLOAD_BYTES_MAX) {
            return null;
        }
        int recordBytes = HEADER_BYTES + length;
        if ((long) offset + recordBytes > size) {
            return null;
        }
        ByteBuffer record = bytes(offset, recordBytes);
        CRC32C checksum = new CRC32C();
        checksum.update(
                ByteBuffer.allocate(16).putLong(sequence).putLong(offset).flip());
        checksum.update(record.slice(4, recordBytes - 4));
        if (record.getInt(0) != (int) checksum.getValue()) {
            return null;
        }
        return new Item(
                TYPES[code - 1],
                record.getInt(12),
                record.getLong(16),
                record.getInt(24),
                record.slice(HEADER_BYTES, length),
                offset + ((recordBytes + ALIGNMENT - 1) & -ALIGNMENT));
    }

    /** Whether what is at an offset was once durable: a batch that began after it has left a record. */
    boolean wasDurable(int offset) throws IOException {
        for (int later = offset + ALIGNMENT; later < size; later += ALIGNMENT) {
            Item item = at(later);
            if (item != null && item.batchStart() > offset) {
                return true;
            }
        }
        return false;
    }

    private ByteBuffer bytes(int offset, int count) throws IOException {
        if (offset < windowStart || offset + count > windowStart + window.limit()) {
            window = ByteBuffer.allocate((int) Math.min(Math.max(count, WINDOW_BYTES), size - offset));
            windowStart = offset;
            while (window.hasRemaining()) {
                if (channel.read(window, (long) offset + window.position()) < 0) {
                    throw new EOFException(file + " became shorter while it was read");
                }
            }
        }
        return window.slice(offset - windowStart, count);
    }

    DamageException damaged(int offset, String expected) {
        return new DamageException(file, "expected " + expected + " at byte " + offset);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
