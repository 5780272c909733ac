package io.mandate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a segment sequentially through a window, so that log replay does not need memory for a whole file. */
final class SegmentReader {
    private static final int WINDOW_BYTES_MAX = 256 << 10;

    private final LogFile file;
    private final long sequence;
    private final LogRecord format;
    private final int fileBytes;

    /** The bytes that are read in place of the file's, in the order in which they were given. */
    private final List<Repaired> repaired = new ArrayList<>();

    private int size;
    private ByteBuffer window;
    private int windowStart;

    private record Repaired(int offset, LogBatch.Payload content) {}

    SegmentReader(LogFile file, long sequence, LogRecord format) throws IOException {
        this.file = file;
        this.sequence = sequence;
        this.format = format;
        this.fileBytes = (int) Math.min(file.size(), Location.OFFSET_MAX);
        this.size = fileBytes;
        this.window = ByteBuffer.allocate(Math.min(size, WINDOW_BYTES_MAX)).limit(0);
    }

    int size() {
        return size;
    }

    /** Reads these bytes from now on in place of the file's, unless the file ends before their start. */
    void repair(int offset, byte[] bytes) throws IOException {
        if (bytes.length == 0 || offset > size || offset + bytes.length > Location.OFFSET_MAX) {
            return;
        }
        int from = fill(offset, bytes.length) ? offset - windowStart : -1;
        if (from < 0 || !Arrays.equals(bytes, 0, bytes.length, window.array(), from, from + bytes.length)) {
            repaired.add(new Repaired(offset, new LogBatch.Payload(bytes)));
            size = Math.max(size, offset + bytes.length);
            window.limit(0);
        }
    }

    /** Whether {@link #repair} has replaced any bytes, so that this reader returns other content than the file has. */
    boolean isRepaired() {
        return !repaired.isEmpty();
    }

    /** Writes the replaced bytes to the file, without an fsync. */
    void writeRepaired() throws IOException {
        for (Repaired part : repaired) {
            file.write(ByteBuffer.wrap(part.content().bytes), part.offset());
        }
    }

    /** The layout that the first record states; null if that is unreadable, another segment's, or unknown. */
    @Nullable
    SegmentLayout layout() throws IOException {
        LogRecord.Header head = at(0);
        return head == null || head.type() != RecordType.SEGMENT || head.index() != sequence
                ? null
                : SegmentLayout.read(head.group(), ByteBuffer.wrap(payload(0, head)));
    }

    /** The record at an offset, null if there is none. */
    LogRecord.@Nullable Header at(int offset) throws IOException {
        if (!fill(offset, LogRecord.HEADER_BYTES)) {
            return null;
        }
        if (RecordType.of(window.getInt(offset - windowStart + 8)) == null) {
            return null;
        }
        int payloadBytes = window.getInt(offset - windowStart + 4);
        if (payloadBytes < 0
                || payloadBytes > Location.BYTES_MAX
                || !fill(offset, LogRecord.HEADER_BYTES + payloadBytes)) {
            return null;
        }
        return format.parse(sequence, offset, window.position(offset - windowStart));
    }

    /** The payload of the record that was read last. */
    byte[] payload(int offset, LogRecord.Header header) {
        int from = window.arrayOffset() + offset - windowStart + LogRecord.HEADER_BYTES;
        return Arrays.copyOfRange(window.array(), from, from + header.payloadBytes());
    }

    /**
     * Whether the bytes at {@code offset} had been fsynced once: a later record belongs to a batch that started after
     * them.
     */
    boolean wasFsynced(int offset) throws IOException {
        for (int at = offset + 8; at < size; at += 8) {
            LogRecord.Header header = at(at);
            if (header != null && header.batchStart() > offset) {
                return true;
            }
        }
        return false;
    }

    /** Whether any byte from {@code offset} on is not zero. */
    boolean hasNonZero(int offset) throws IOException {
        for (int at = offset; fill(at, 1); at = windowStart + window.limit()) {
            for (int i = at - windowStart; i < window.limit(); i++) {
                if (window.get(i) != 0) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean fill(int offset, int bytes) throws IOException {
        if (offset + (long) bytes > size) {
            return false;
        }
        if (offset < windowStart || offset + bytes > windowStart + window.limit()) {
            window = window.capacity() >= bytes ? window.clear() : ByteBuffer.allocate(bytes);
            window.limit(Math.min(window.capacity(), size - offset));
            int end = window.limit();
            file.read(window, offset);
            if (offset + window.position() < Math.min(fileBytes, offset + end)) {
                throw new IOException(
                        "the file ended at byte " + (offset + window.position()) + " although its size is " + size);
            }
            windowStart = offset;
            for (Repaired part : repaired) {
                int from = Math.max(offset, part.offset());
                int to = Math.min(offset + end, part.offset() + part.content().bytes.length);
                if (from < to) {
                    window.put(from - offset, part.content().bytes, from - part.offset(), to - from);
                }
            }
        }
        window.position(0);
        return true;
    }
}
