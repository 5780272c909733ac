package io.mandate.server.log;

import org.jspecify.annotations.Nullable;

/**
 * The types of the records in a segment file of the write-ahead log. Each says what the fields of its {@link LogRecord}
 * mean. The codes are on disk and never change.
 */
enum RecordType {
    /**
     * The first record of a segment. Index: the segment's sequence number; group: the version of the format; payload:
     * the number of GROUP records, and the sizes of the {@link SegmentLayout}.
     */
    SEGMENT(1),
    /**
     * The state of a group that results from the segments before. Index: the first entry's index; payload: the next
     * entry's index, and the group's note.
     */
    GROUP(2),
    ENTRY(3),
    /** A copy of an entry, so that the segment of the original can be deleted. */
    COPY(4),
    /** Index: the first entry kept. */
    TRUNCATE_PREFIX(5),
    /** Index: the last entry kept. */
    TRUNCATE_SUFFIX(6),
    /** Deletes all entries. Index: the next entry. */
    RESET(7),
    /** Replaces the note of a group; payload: the new one. */
    NOTE(8),
    /** The last record of a segment: the next segment exists. Index: its sequence number. */
    SEAL(9),
    /** See {@link TailMarker}. Index: its serial number. The only record that is overwritten. */
    TAIL_MARKER(10);

    private static final RecordType[] BY_CODE = values();

    final int code;

    RecordType(int code) {
        this.code = code;
    }

    static @Nullable RecordType of(int code) {
        return code >= 1 && code <= BY_CODE.length ? BY_CODE[code - 1] : null;
    }
}
