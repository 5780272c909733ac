package io.mandate.server.log;

import io.mandate.server.files.DiskFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * One pass that verifies the checksums of a log's durable records, in small steps while the log is in use. It includes
 * records of dropped entries, because {@link LogReplay} reads them at the next start. It skips the tail markers, which
 * are overwritten all the time. It opens the files by name, so it also notices one that was deleted or replaced. Used
 * by one thread at a time.
 */
public final class LogCheck {
    /**
     * What a segment must contain.
     *
     * @param end the offset up to which it has durable records
     * @param sealed whether its seal is durable, which may begin at {@code end}
     */
    record Extent(long sequence, long end, boolean sealed) {}

    private final LogDisk disk;
    private final LongFunction<Optional<Extent>> firstFrom;
    private long sequence;
    private int offset;
    private boolean done;

    /**
     * Creates a pass.
     *
     * @param firstFrom returns the first segment that has the given sequence number or a later one, and is not
     *     abandoned
     */
    LogCheck(LogDisk disk, LongFunction<Optional<Extent>> firstFrom) {
        this.disk = disk;
        this.firstFrom = firstFrom;
    }

    public boolean isDone() {
        return done;
    }

    /**
     * Checks the next records, and returns their total size, which exceeds {@code bytesMax} by at most one record.
     *
     * @throws DamagedLogException if a record is damaged
     * @throws UncheckedIOException if a file is missing or cannot be read
     */
    public long check(long bytesMax) {
        Optional<Extent> next = firstFrom.apply(sequence);
        if (next.isEmpty()) {
            done = true;
            return 0;
        }
        Extent extent = next.get();
        if (extent.sequence() != sequence) {
            sequence = extent.sequence();
            offset = 0;
        }
        try (LogFile file = disk.open(Segment.name(sequence))) {
            return check(extent, new SegmentReader(file, sequence, new LogRecord(disk.checksum())), bytesMax);
        } catch (IOException failed) {
            if (firstFrom
                    .apply(extent.sequence())
                    .filter(now -> now.sequence() == extent.sequence())
                    .isEmpty()) {
                return 0; // the log has deleted it meanwhile
            }
            throw new UncheckedIOException(
                    "cannot read " + disk + "/" + Segment.name(extent.sequence()) + ": " + DiskFault.reason(failed),
                    failed);
        }
    }

    private long check(Extent extent, SegmentReader reader, long bytesMax) throws IOException {
        int start = offset;
        boolean ended = false;
        while (!ended && offset - start < bytesMax) {
            LogRecord.Header header = reader.at(offset);
            if (header == null) {
                throw new DamagedLogException(disk, Segment.name(sequence), offset, "a record");
            }
            SegmentLayout layout = offset == 0 ? reader.layout() : null;
            offset = layout == null ? offset + header.bytes() : layout.recordsOffset();
            ended = extent.sealed() ? header.type() == RecordType.SEAL : offset >= extent.end();
        }
        int bytes = offset - start;
        if (ended) {
            sequence++;
            offset = 0;
        }
        return bytes;
    }
}
