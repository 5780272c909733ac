package io.mandate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.zip.Checksum;

/**
 * Appends records to the newest segment. Zeros are written ahead of them, so that most fsyncs do not change the file's
 * size and need not write metadata. Used by one thread at a time.
 *
 * <p>Zeroing the whole file would delay the first start. {@code fallocate}, which Java lacks, would move the cost into
 * every fsync, which must then mark new blocks as written.
 */
final class SegmentWriter {
    /** The write buffer: most batches take one call. */
    private static final int BUFFER_BYTES = 128 << 10;

    /** How far ahead zeros are written; the cost is spread over a thousand small fsyncs. */
    private static final int ZEROS_AHEAD_BYTES = 512 << 10;

    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(BUFFER_BYTES).asReadOnlyBuffer();

    private final int segmentBytes;
    private final LogRecord format;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ByteBuffer zeros = ZEROS.duplicate();
    private final ByteBuffer slot;
    private Segment segment;
    private int batchStart;
    private int flushed;
    private int position;
    private int zeroedEnd;

    /**
     * Continues a segment.
     *
     * @param position the offset of the next record; the file ends with its sector
     */
    SegmentWriter(SegmentLogOptions options, Checksum checksum, Segment segment, int position) {
        this.segmentBytes = options.segmentBytes();
        this.slot = ByteBuffer.allocate(TailMarker.bytesMax(options.groups(), SegmentLayout.SECTOR_BYTES_MAX));
        this.format = new LogRecord(checksum);
        this.segment = segment;
        switchTo(segment, position);
    }

    /** Continues with another segment. */
    void switchTo(Segment next, int from) {
        segment = next;
        batchStart = from;
        flushed = from;
        position = from;
        zeroedEnd = next.layout().sectorEnd(from);
    }

    Segment segment() {
        return segment;
    }

    int position() {
        return position;
    }

    /** Whether a record fits into the segment. */
    boolean hasRoom(int payloadBytes) {
        return position + LogRecord.bytes(payloadBytes) <= Segment.limit(segmentBytes);
    }

    /** Appends a record, which is not durable yet; returns its location. */
    long put(RecordType type, int group, long index, byte[] payload) throws IOException {
        int offset = position;
        int bytes = LogRecord.bytes(payload.length);
        ensureRemaining(LogRecord.HEADER_BYTES);
        int checksum = format.checksum(
                segment.sequence, offset, type.code, group, index, batchStart, payload, 0, payload.length);
        putHeader(buffer, checksum, payload.length, type.code, group, index);
        for (int from = 0; from < payload.length; ) {
            ensureRemaining(1);
            int part = Math.min(buffer.remaining(), payload.length - from);
            buffer.put(payload, from, part);
            from += part;
        }
        for (int padding = bytes - LogRecord.HEADER_BYTES - payload.length; padding > 0; padding--) {
            ensureRemaining(1);
            buffer.put((byte) 0);
        }
        position = offset + bytes;
        return Location.of(segment.sequence, offset, bytes);
    }

    private void ensureRemaining(int bytes) throws IOException {
        if (buffer.remaining() < bytes) {
            flush();
        }
    }

    private void flush() throws IOException {
        buffer.flip();
        int count = buffer.remaining();
        if (count > 0) {
            int tailStart = segment.layout().sectorStart(flushed + count);
            int from = Math.max(flushed, tailStart);
            buffer.get(from - flushed, segment.tail, from - tailStart, flushed + count - from);
            segment.file.write(buffer, flushed);
        }
        buffer.clear();
        flushed += count;
    }

    /** Appends the slots of a new segment, each with a tail marker that describes no batch. */
    void putSlots() throws IOException {
        flush();
        SegmentLayout layout = segment.layout();
        position = layout.recordsOffset();
        for (int i = 0; i < TailMarker.SLOTS; i++) {
            int offset = fillSlot(0, Map.of());
            segment.file.write(ByteBuffer.allocate(layout.slotBytes()).put(slot).clear(), offset);
        }
        flushed = position;
    }

    /**
     * Overwrites the older tail marker with a marker for the batch that is being written, without an fsync. The marker
     * is written after the records, so a crash of the process, unlike a power failure, never leaves the marker of an
     * incomplete batch.
     */
    void tailMarker(int end, Map<Integer, LogBatch.Payload> notes) throws IOException {
        flush();
        if (segment.layout().slotBytes() > 0) {
            int offset = fillSlot(end, notes);
            segment.file.write(slot, offset);
        }
    }

    /** Makes the next tail marker in {@link #slot}; returns its offset. */
    private int fillSlot(int end, Map<Integer, LogBatch.Payload> notes) {
        long serial = segment.nextSerial++;
        int offset = segment.layout().slotOffset(serial);
        TailMarker.write(segment, end, position, notes, slot.clear().position(LogRecord.HEADER_BYTES));
        int length = slot.flip().limit() - LogRecord.HEADER_BYTES;
        int type = RecordType.TAIL_MARKER.code;
        int checksum = format.checksum(
                segment.sequence, offset, type, 0, serial, batchStart, slot.array(), LogRecord.HEADER_BYTES, length);
        putHeader(slot, checksum, length, type, 0, serial).rewind();
        return offset;
    }

    private ByteBuffer putHeader(ByteBuffer into, int checksum, int length, int type, int group, long index) {
        return into.putInt(checksum)
                .putInt(length)
                .putInt(type)
                .putInt(group)
                .putLong(index)
                .putInt(batchStart);
    }

    /** Returns when all appended records, and the tail marker, are on the disk. */
    void force() throws IOException {
        flush();
        if (position > zeroedEnd) {
            zeroedEnd = Math.min(Math.max(position, segmentBytes), position + ZEROS_AHEAD_BYTES);
            for (int from = position; from < zeroedEnd; from += zeros.limit()) {
                zeros.clear().limit(Math.min(zeros.capacity(), zeroedEnd - from));
                segment.file.write(zeros, from);
            }
        }
        segment.file.force();
        batchStart = position;
    }
}
