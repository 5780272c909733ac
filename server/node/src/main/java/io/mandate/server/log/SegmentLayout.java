package io.mandate.server.log;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Where the parts of a segment are. A power failure may destroy a sector that is being written, so no two of them share
 * a sector:
 *
 * <pre>
 *   the record SEGMENT | slot 0 of the tail marker | slot 1 | all other records
 * </pre>
 *
 * @param version of the format. 2 has no {@link TailMarker}, and 3 has no sectors. Such a segment is read, and sealed
 *     when the log is opened
 * @param sectorBytes a power of two; before format 4, the alignment of records
 * @param slotBytes the size of each slot; 0 if there are none
 */
record SegmentLayout(int version, int sectorBytes, int slotBytes) {
    /** The version of the format that is written. */
    static final int VERSION = 4;

    /** The page of the kernel, and the largest sector of common disks. */
    static final int SECTOR_BYTES_MAX = 4_096;

    private static final int VERSION_WITHOUT_TAIL_MARKER = 2;
    private static final int RECORD_ALIGNMENT = 8;

    /**
     * The fewest sectors in a segment. The small segments of tests get smaller sectors, so that they have room for
     * records.
     */
    private static final int SECTORS_MIN = 64;

    /** The layout of new segments. */
    static SegmentLayout of(int groups, int segmentBytes) {
        return withSectors(groups, Math.min(SECTOR_BYTES_MAX, Integer.highestOneBit(segmentBytes / SECTORS_MIN)));
    }

    private static SegmentLayout withSectors(int groups, int sectorBytes) {
        return new SegmentLayout(VERSION, sectorBytes, roundUp(TailMarker.bytesMax(groups, sectorBytes), sectorBytes));
    }

    /** Reads the payload of a record SEGMENT whose checksum was verified; null if no known format has it. */
    static @Nullable SegmentLayout read(int version, ByteBuffer payload) {
        if (version < VERSION_WITHOUT_TAIL_MARKER || version > VERSION || payload.limit() != payloadBytes(version)) {
            return null;
        }
        int slotBytes = version == VERSION_WITHOUT_TAIL_MARKER ? 0 : payload.getInt(Integer.BYTES);
        int sectorBytes = version == VERSION ? payload.getInt(2 * Integer.BYTES) : RECORD_ALIGNMENT;
        boolean valid = Integer.bitCount(sectorBytes) == 1
                && sectorBytes >= RECORD_ALIGNMENT
                && sectorBytes <= SECTOR_BYTES_MAX
                && slotBytes >= (version == VERSION ? withSectors(1, sectorBytes).slotBytes : 0)
                && slotBytes <= withSectors(SegmentLogOptions.GROUPS_MAX, sectorBytes).slotBytes;
        return valid ? new SegmentLayout(version, sectorBytes, slotBytes) : null;
    }

    /** The size of the SEGMENT record's payload in a version of the format. Each version has added one int. */
    private static int payloadBytes(int version) {
        return (version - 1) * Integer.BYTES;
    }

    /** Encodes the payload of the SEGMENT record, for a head with the given number of GROUP records. */
    byte[] payload(int groupRecords) {
        return ByteBuffer.allocate(payloadBytes(VERSION))
                .putInt(groupRecords)
                .putInt(slotBytes)
                .putInt(sectorBytes)
                .array();
    }

    /** Whether each tail marker has a copy of the last sector. */
    boolean copiesTail() {
        return version == VERSION;
    }

    /** The offset of the slot in which the tail marker with this serial number is. */
    int slotOffset(long serial) {
        return sectorEnd(LogRecord.bytes(payloadBytes(version))) + (int) (serial % TailMarker.SLOTS) * slotBytes;
    }

    /** The offset of the first record after the slots. */
    int recordsOffset() {
        return slotOffset(0) + TailMarker.SLOTS * slotBytes;
    }

    /** The start of the sector in which an offset is. */
    int sectorStart(int offset) {
        return offset & -sectorBytes;
    }

    /** The first boundary of sectors that is not before an offset. */
    int sectorEnd(int offset) {
        return roundUp(offset, sectorBytes);
    }

    private static int roundUp(int bytes, int unit) {
        return (bytes + unit - 1) & -unit;
    }
}
