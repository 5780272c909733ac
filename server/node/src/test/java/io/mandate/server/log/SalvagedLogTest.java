package io.mandate.server.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SalvagedLogTest {
    @TempDir
    Path directory;

    /** Each entry is longer than a sector, so that no tail marker has a copy of its text. */
    private static LogBatch append(long index, String... texts) {
        return new LogBatch()
                .append(
                        0,
                        index,
                        Stream.of(texts)
                                .map(text -> (text + " ".repeat(5_000)).getBytes(ISO_8859_1))
                                .toList());
    }

    private Path write(LogBatch... batches) {
        try (SegmentLog log = SegmentLog.open(directory, SegmentLogOptions.forGroups(1, true))) {
            Stream.of(batches).forEach(log::write);
        }
        return directory.resolve(Segment.name(1));
    }

    private static int offsetOf(String text, Path file) throws IOException {
        return new String(Files.readAllBytes(file), ISO_8859_1).indexOf(text);
    }

    /** The entries from 1 on, with a dash for each that is unreadable. */
    private static List<String> entries(SalvagedLog log) throws IOException {
        List<String> entries = new ArrayList<>();
        for (long index = 1; index <= log.lastIndex(0); index++) {
            entries.add(log.entry(0, index)
                    .map(entry -> new String(entry, ISO_8859_1).strip())
                    .orElse("-"));
        }
        return entries;
    }

    @Test
    void entriesDroppedFromTheStartCountAndThoseThatWereReplacedDoNot() throws IOException {
        write(
                append(1, "one", "two", "stale", "stale"),
                new LogBatch().truncateSuffix(0, 2).truncatePrefix(0, 2),
                append(3, "three", "stale", "stale"),
                new LogBatch().reset(0, 5),
                append(5, "five"));
        try (SalvagedLog log = SalvagedLog.read(directory)) {
            assertThat(entries(log)).containsExactly("one", "two", "three", "-", "five");
            assertThat(log.damage()).isEmpty();
        }
    }

    @Test
    void anEntryReplacesLaterOnesAlsoIfTheirTruncationIsUnreadable() throws IOException {
        Path file = write(append(1, "one", "stale", "stale"), new LogBatch().truncateSuffix(0, 1), append(2, "two"));
        int entry = offsetOf("two", file) - LogRecord.HEADER_BYTES;
        int truncation = entry - LogRecord.bytes(0);
        byte[] bytes = Files.readAllBytes(file);
        bytes[truncation] ^= 1;
        Files.write(file, bytes);
        try (SalvagedLog log = SalvagedLog.read(directory)) {
            assertThat(entries(log)).containsExactly("one", "two");
            assertThat(log.damage()).containsExactly(file + " is unreadable from byte " + truncation + " to " + entry);
        }
    }

    @Test
    void aSectorThatTheDiskCannotReadCostsOnlyItsRecords() throws IOException {
        Path file = write(append(1, "one", "two" + " ".repeat(8_000) + "bad", "three"));
        int bad = offsetOf("bad", file);
        LogDisk disk = new DirectoryDisk(directory, SegmentLog.fsyncDurations());
        try (SalvagedLog log = SalvagedLog.read(new FailingDisk(disk, bad), disk.names())) {
            assertThat(entries(log)).containsExactly("one", "-", "three");
        }
    }

    /** A disk that may only be read, and fails each read of one byte. */
    private record FailingDisk(LogDisk disk, int bad) implements LogDisk {
        @Override
        public List<String> names() throws IOException {
            return disk.names();
        }

        @Override
        public LogFile open(String name) throws IOException {
            return new FailingFile(disk.open(name), bad);
        }

        @Override
        public LogFile create(String name) throws IOException {
            throw new IOException("read-only");
        }

        @Override
        public void delete(String name) throws IOException {
            throw new IOException("read-only");
        }

        @Override
        public void force() throws IOException {
            throw new IOException("read-only");
        }
    }

    private record FailingFile(LogFile file, int bad) implements LogFile {
        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            if (position <= bad && bad < position + into.remaining()) {
                throw new IOException("Input/output error");
            }
            file.read(into, position);
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            throw new IOException("read-only");
        }

        @Override
        public void force() throws IOException {
            throw new IOException("read-only");
        }

        @Override
        public void truncate(long size) throws IOException {
            throw new IOException("read-only");
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
