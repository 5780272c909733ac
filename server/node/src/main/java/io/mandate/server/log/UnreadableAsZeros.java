package io.mandate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A read-only view of a log file that returns zeros for sectors with I/O errors, so that {@link SalvagedLog} can read
 * past bad sectors.
 */
record UnreadableAsZeros(LogFile file) implements LogFile {
    private static final int SECTOR_BYTES = SegmentLayout.SECTOR_BYTES_MAX;

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
        int start = into.position();
        try {
            file.read(into, position);
        } catch (IOException inSomeSector) {
            readSectors(into.position(start), position);
        }
    }

    private void readSectors(ByteBuffer into, long from) throws IOException {
        long end = Math.min(file.size(), from + into.remaining());
        for (long at = from; at < end; ) {
            byte[] sector = new byte[(int) Math.min(end - at, SECTOR_BYTES - at % SECTOR_BYTES)];
            try {
                file.read(ByteBuffer.wrap(sector), at);
            } catch (IOException inThisSector) {
                // The zeros fail the checksums of the records here, which is reported as any other damage.
            }
            into.put(sector);
            at += sector.length;
        }
    }

    @Override
    public void write(ByteBuffer bytes, long position) {
        throw new AssertionError("a salvage writes nothing");
    }

    @Override
    public void force() {
        throw new AssertionError("a salvage writes nothing");
    }

    @Override
    public void truncate(long size) {
        throw new AssertionError("a salvage writes nothing");
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
