package io.mandate.server.log;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A file of the log. The fields are guarded by the log's lock. */
final class Segment {
    private static final int SEAL_BYTES = LogRecord.bytes(0);
    private static final String SUFFIX = ".log";

    final long sequence;
    final LogFile file;

    /** The end of the written records. */
    long bytes;

    /** The bytes of entries that may still be read. */
    long liveBytes;

    /** Whether the segment may be damaged, so that nothing more is written to it or copied from it. Needs no lock. */
    volatile boolean abandoned;

    /**
     * A copy of the used part of the sector in which the records end, for the {@link TailMarker}. Only the writer uses
     * it.
     */
    final byte[] tail = new byte[SegmentLayout.SECTOR_BYTES_MAX];

    /** The serial number of the next tail marker. Only the writer uses it. */
    long nextSerial;

    /** Null until the head has been read or written. Only the writer uses it. */
    private @Nullable SegmentLayout layout;

    Segment(long sequence, LogFile file) {
        this.sequence = sequence;
        this.file = file;
    }

    SegmentLayout layout() {
        return Objects.requireNonNull(layout);
    }

    void layout(SegmentLayout ofItsHead) {
        layout = ofItsHead;
    }

    /** The bytes of a segment's head and seal. */
    static int overheadBytes(int groups, int segmentBytes) {
        return SegmentLayout.of(groups, segmentBytes).recordsOffset()
                + groups * LogRecord.bytes(Long.BYTES + SegmentLog.NOTE_BYTES_MAX)
                + SEAL_BYTES;
    }

    /** The limit of records in a segment, which leaves space for the seal. */
    static int limit(int segmentBytes) {
        return segmentBytes - SEAL_BYTES;
    }

    static String name(long sequence) {
        return String.format("%016d", sequence) + SUFFIX;
    }

    String name() {
        return name(sequence);
    }

    /** The sequence numbers of the segments among some files, in order. */
    static List<Long> sequences(List<String> names) {
        return names.stream()
                .map(Segment::sequence)
                .filter(sequence -> sequence != 0)
                .sorted()
                .toList();
    }

    /** The sequence number in a file's name, 0 if it is not the name of a segment. */
    static long sequence(String name) {
        boolean named = name.length() == 16 + SUFFIX.length()
                && name.endsWith(SUFFIX)
                && name.chars().limit(16).allMatch(digit -> digit >= '0' && digit <= '9');
        return named ? Long.parseLong(name.substring(0, 16)) : 0;
    }
}
