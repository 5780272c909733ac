package io.mandate.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's log, with its real sizes, on a disk that destroys a sector which it writes when the power fails. */
class DestroyedSectorTest {
    private static final int ACKNOWLEDGED = 5;

    @TempDir
    Path directory;

    private SegmentLog open() {
        return SegmentLog.open(directory, SegmentLogOptions.forGroups(1, true));
    }

    private static byte[] entry(int index) {
        byte[] entry = new byte[1_000];
        Arrays.fill(entry, (byte) index);
        return entry;
    }

    @ParameterizedTest
    @ValueSource(ints = {512, 4_096})
    void noAcknowledgedEntryIsLostWhetherTheOtherSectorsWereWrittenOrNot(int sectorBytes) throws IOException {
        Path file = directory.resolve(Segment.name(1));
        byte[] before;
        byte[] after;
        try (SegmentLog log = open()) {
            for (int index = 1; index <= ACKNOWLEDGED; index++) {
                log.write(new LogBatch().append(0, index, List.of(entry(index))));
            }
            before = Files.readAllBytes(file);
            log.write(new LogBatch().append(0, ACKNOWLEDGED + 1, List.of(entry(ACKNOWLEDGED + 1))));
            after = Files.readAllBytes(file);
        }
        int[] written = IntStream.range(0, before.length)
                .filter(at -> before[at] != after[at])
                .map(at -> at / sectorBytes * sectorBytes)
                .distinct()
                .toArray();
        assertThat(written)
                .as("the sectors of the tail marker and of the entry")
                .hasSizeGreaterThan(1);
        for (int sector : written) {
            for (byte[] others : List.of(before, after)) {
                byte[] left = others.clone();
                Arrays.fill(left, sector, sector + sectorBytes, (byte) 0xa5);
                Files.write(file, left);
                try (SegmentLog log = open()) {
                    for (int index = 1; index <= ACKNOWLEDGED; index++) {
                        assertThat(log.read(0, index))
                                .as("sector at %d", sector)
                                .hasValue(entry(index));
                    }
                }
            }
        }
    }
}
