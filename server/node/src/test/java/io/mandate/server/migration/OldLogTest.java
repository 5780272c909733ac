package io.mandate.server.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldLogTest {
    private static final int FIRST = 7;
    private static final int LAST = 10;

    @TempDir
    Path directory;

    private List<String> written;

    @BeforeEach
    void unpack() throws IOException {
        written = Files.readAllLines(Fixtures.unpack("segments", directory).resolve("entries.txt"));
    }

    private Path segment(int sequence) {
        return directory.resolve("log").resolve("%016d.log".formatted(sequence));
    }

    private List<String> entries() throws IOException {
        List<String> entries = new ArrayList<>();
        try (OldLog log = OldLog.open(directory.resolve("log"), 3)) {
            for (int group = 0; group < 3; group++) {
                for (long index = log.firstIndex(group); index <= log.lastIndex(group); index++) {
                    entries.add(group + " " + index + " " + ISO_8859_1.decode(log.read(group, index)));
                }
            }
        }
        return entries;
    }

    private int offsetOf(String text, int sequence) throws IOException {
        return Files.readString(segment(sequence), ISO_8859_1).indexOf(text);
    }

    @Test
    void theEntriesAreThoseThatTheWriterRead() throws IOException {
        assertThat(entries()).isEqualTo(written).contains("2 1 idle 1");
    }

    @Test
    void anUnfinishedLastWriteIsIgnored() throws IOException {
        Files.write(segment(LAST), Arrays.copyOf(Files.readAllBytes(segment(LAST)), offsetOf("step 149", LAST) + 3));
        assertThat(entries())
                .hasSize(written.size() - 1)
                .isEqualTo(written.stream()
                        .filter(entry -> !entry.contains("step 149"))
                        .toList());
    }

    @Test
    void aFileThatWasCreatedButNeverUsedIsIgnored() throws IOException {
        Files.write(segment(LAST + 1), new byte[100]);
        assertThat(entries()).isEqualTo(written);
    }

    @Test
    void aWrongBitBeforeTheLastWriteIsDamage() throws IOException {
        for (int sequence = FIRST; sequence <= LAST; sequence++) {
            int offset = offsetOf("step", sequence);
            Fixtures.flipBit(segment(sequence), offset);
            assertThatThrownBy(this::entries)
                    .isInstanceOf(DamageException.class)
                    .hasMessageContainingAll(segment(sequence).toString(), "at byte " + (offset - 28));
            Fixtures.flipBit(segment(sequence), offset);
        }
    }

    @Test
    void anyMissingFileIsDamage() throws IOException {
        for (int sequence = FIRST; sequence <= LAST; sequence++) {
            Path aside = Files.move(segment(sequence), directory.resolve("aside"));
            assertThatThrownBy(this::entries).as("file " + sequence).isInstanceOf(DamageException.class);
            Files.move(aside, segment(sequence));
        }
    }
}
