package io.mandate.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCheckTest {
    /** With its header, an entry needs no padding, which has no checksum. */
    private static final int ENTRY_BYTES = 204;

    @TempDir
    Path directory;

    private SegmentLog open() {
        return SegmentLog.open(directory, new SegmentLogOptions(1, 2_048, 100, true));
    }

    private static void append(SegmentLog log, int entries) {
        for (int i = 0; i < entries; i++) {
            log.write(new LogBatch().append(0, log.lastIndex(0) + 1, List.of(new byte[ENTRY_BYTES])));
        }
    }

    private static long checkAll(SegmentLog log) {
        long bytes = 0;
        for (LogCheck check = log.check(); !check.isDone(); ) {
            bytes += check.check(500);
        }
        return bytes;
    }

    @Test
    void everyByteOfTheEntriesAndTheSealOfASegmentIsCheckedAlsoIfTheyAreDead() throws IOException {
        try (SegmentLog log = open()) {
            append(log, 12);
            log.write(new LogBatch().truncatePrefix(0, 3));
        }
        try (SegmentLog log = open()) {
            assertThat(checkAll(log)).isGreaterThan(12L * ENTRY_BYTES);
            Path file = directory.resolve(Segment.name(1));
            byte[] whole = Files.readAllBytes(file);
            int first = SegmentLayout.of(1, 2_048).recordsOffset();
            int entries = (Segment.limit(2_048) - first) / LogRecord.bytes(ENTRY_BYTES);
            for (int at = first; at < first + entries * LogRecord.bytes(ENTRY_BYTES) + LogRecord.HEADER_BYTES; at++) {
                byte[] flipped = whole.clone();
                flipped[at] ^= 1;
                Files.write(file, flipped, StandardOpenOption.WRITE);
                assertThatThrownBy(() -> checkAll(log), "byte %d", at).isInstanceOf(DamagedLogException.class);
            }
        }
    }

    @Test
    void segmentsThatComeAndGoDuringACheckAreNoDamage() {
        try (SegmentLog log = open()) {
            append(log, 20);
            LogCheck check = log.check();
            for (int step = 0; !check.isDone(); step++) {
                assertThat(step).isLessThan(100);
                check.check(1);
                if (step < 10) {
                    append(log, 3);
                    log.write(new LogBatch().truncatePrefix(0, log.lastIndex(0) - 10));
                }
            }
        }
    }

    @Test
    void aDamagedEntryOfAnIdleGroupFailsNoWriteAndIsLeftToTheCheck() throws IOException {
        try (SegmentLog log = SegmentLog.open(directory, new SegmentLogOptions(2, 4_096, 2, true))) {
            log.write(new LogBatch().append(1, 1, List.of("idle".getBytes(StandardCharsets.UTF_8))));
            Path file = directory.resolve(Segment.name(1));
            byte[] bytes = Files.readAllBytes(file);
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("idle")] ^= 1;
            Files.write(file, bytes, StandardOpenOption.WRITE);
            for (int i = 0; i < 15; i++) {
                append(log, 4);
                log.write(new LogBatch().truncatePrefix(0, log.lastIndex(0)));
            }
            assertThatThrownBy(() -> checkAll(log)).isInstanceOf(DamagedLogException.class);
        }
    }
}
