package io.mandate.server.log;

/** A file of the log. The fields are guarded by the log's lock. */
final class Segment {
    /** The version of the format that is written. */
    static final int VERSION = 3;

    /** The version without a {@link Witness}. Such a segment is read, and sealed when the log is opened. */
    static final int VERSION_WITHOUT_WITNESS = 2;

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

    /** The size of each slot for a {@link Witness}; 0 if there are none. Only the writer uses it. */
    int slotBytes;

    /** The serial number of the next witness. Only the writer uses it. */
    long nextSerial;

    Segment(long sequence, LogFile file) {
        this.sequence = sequence;
        this.file = file;
    }

    /** The bytes of a segment's head and seal. */
    static int overheadBytes(int groups) {
        return LogRecord.bytes(2 * Integer.BYTES)
                + Witness.SLOTS * Witness.slotBytes(groups)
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

    /** The sequence number in a file's name, 0 if it is not the name of a segment. */
    static long sequence(String name) {
        boolean named = name.length() == 16 + SUFFIX.length()
                && name.endsWith(SUFFIX)
                && name.chars().limit(16).allMatch(digit -> digit >= '0' && digit <= '9');
        return named ? Long.parseLong(name.substring(0, 16)) : 0;
    }
}
