package io.mandate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A record at the start of a segment file that says where the segment's last batch of records begins and ends. Without
 * it, a log that has lost its tail would look like a shorter, intact log.
 *
 * <p>A marker is written after each batch, and one fsync covers both. The segment has two slots for markers, which are
 * used alternately, so a power failure can destroy only one.
 *
 * <p>The next batch begins within the sector in which this one ends, and may destroy it. So the tail marker has a copy
 * of that sector. It fits into the page that is written anyway, whereas a new sector for each batch would make the log
 * of small writes many times as large.
 *
 * <p>A tail marker is a {@link RecordType#TAIL_MARKER} record. Format 3 lacks the second and third part of its payload:
 *
 * <pre>
 *   end (4) | end of the tail (4) | tail | for each note: group (2), length (1), note
 * </pre>
 *
 * @param serial grows by one with each tail marker of a segment; its lowest bit is the slot
 * @param start where the last batch begins. All before it was durable when this was written
 * @param end where that batch ends. It may have been acknowledged, or torn by a power failure
 * @param tailStart the start of the sector within which the records end
 * @param tail the records' bytes in that sector
 * @param notes those that groups get if the batch is incomplete, see {@link LogBatch#noteIfLost}
 */
record TailMarker(
        long serial, int start, int end, int tailStart, LogBatch.Payload tail, Map<Integer, LogBatch.Payload> notes) {
    static final int SLOTS = 2;

    private static final int NOTE_HEADER_BYTES = Short.BYTES + 1;

    /** The size of a record that has room for a tail, and for a note of each group. */
    static int bytesMax(int groups, int sectorBytes) {
        return LogRecord.bytes(
                2 * Integer.BYTES + sectorBytes + groups * (NOTE_HEADER_BYTES + SegmentLog.NOTE_BYTES_MAX));
    }

    /** Writes the payload of a tail marker of a segment whose records end at {@code tailEnd}. */
    static void write(Segment segment, int end, int tailEnd, Map<Integer, LogBatch.Payload> notes, ByteBuffer payload) {
        payload.putInt(end);
        if (segment.layout().copiesTail()) {
            payload.putInt(tailEnd)
                    .put(segment.tail, 0, tailEnd - segment.layout().sectorStart(tailEnd));
        }
        for (Map.Entry<Integer, LogBatch.Payload> note : notes.entrySet()) {
            byte[] bytes = note.getValue().bytes;
            payload.putShort(note.getKey().shortValue())
                    .put((byte) bytes.length)
                    .put(bytes);
        }
    }

    /**
     * Decodes a record whose checksum was verified. Returns null if it is not valid for a log with this many groups.
     */
    static @Nullable TailMarker read(SegmentLayout layout, LogRecord.Header header, ByteBuffer payload, int groups) {
        int numbers = layout.copiesTail() ? 2 : 1;
        if (header.index() < 0
                || header.index() > GroupIndex.INDEX_MAX
                || payload.remaining() < numbers * Integer.BYTES) {
            return null;
        }
        int end = payload.getInt();
        int tailEnd = layout.copiesTail() ? payload.getInt() : 0;
        int tailStart = layout.sectorStart(tailEnd);
        byte[] tail = new byte[tailEnd - tailStart];
        if (tail.length > payload.remaining() || (tail.length > 0 && tailStart < layout.recordsOffset())) {
            return null;
        }
        payload.get(tail);
        Map<Integer, LogBatch.Payload> notes = new TreeMap<>();
        while (payload.hasRemaining()) {
            int group = payload.remaining() < NOTE_HEADER_BYTES ? -1 : payload.getShort();
            int length = group < 0 || group >= groups ? -1 : payload.get();
            if (length < 0 || length > Math.min(payload.remaining(), SegmentLog.NOTE_BYTES_MAX)) {
                return null;
            }
            byte[] note = new byte[length];
            payload.get(note);
            notes.put(group, new LogBatch.Payload(note));
        }
        return new TailMarker(header.index(), header.batchStart(), end, tailStart, new LogBatch.Payload(tail), notes);
    }

    /**
     * Makes the reader use the markers' copies of sectors, and returns the newer marker. Of the older marker's copy
     * only the bytes known to be durable are used, because an earlier log replay may have cut off the rest.
     *
     * @param readable one or two tail markers
     */
    static TailMarker repair(SegmentReader reader, List<TailMarker> readable) throws IOException {
        TailMarker latest = Collections.max(readable, Comparator.comparingLong(TailMarker::serial));
        for (TailMarker tailMarker : readable) {
            byte[] tail = tailMarker.tail.bytes;
            long valid = tailMarker.serial == latest.serial ? tail.length : (long) latest.start - tailMarker.tailStart;
            reader.repair(tailMarker.tailStart, Arrays.copyOf(tail, Math.clamp(valid, 0, tail.length)));
        }
        return latest;
    }

    /** Whether a segment whose readable records end here has lost what was certainly durable. */
    boolean provesLoss(int readableEnd) {
        return readableEnd < start;
    }

    /** Whether the last batch is incomplete in a segment whose readable records end here. */
    boolean isLastBatchIncomplete(int readableEnd) {
        return readableEnd < end;
    }
}
