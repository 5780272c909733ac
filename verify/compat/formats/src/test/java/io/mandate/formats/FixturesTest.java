package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.formats.files.FileTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FixturesTest {
    private static final int BYTES_MAX = 300_000;

    @ParameterizedTest
    @EnumSource
    void fixturesAreSmallAndTellNothingOfTheMachineThatWroteThem(Release release, @TempDir Path unpacked)
            throws IOException {
        Path fixtures = release.fixture("");
        long bytes = 0;
        for (Path file : FileTrees.files(fixtures)) {
            bytes += Files.size(fixtures.resolve(file));
            if (file.toString().endsWith(".zip")) {
                FileTrees.unzip(fixtures.resolve(file), unpacked.resolve(file));
            }
        }
        assertThat(bytes).isBetween(1L, (long) BYTES_MAX);

        for (Path root : new Path[] {fixtures, unpacked}) {
            for (Path file : FileTrees.files(root)) {
                assertThat(Files.readString(root.resolve(file), StandardCharsets.ISO_8859_1)
                                .lines())
                        .as(file.toString())
                        .noneMatch(
                                line -> line.contains("/tmp/") || line.contains("/home/") || line.contains("/Users/"))
                        .noneMatch(line -> line.contains("\"shedlock/") && !line.contains("\\tunknown\\t"));
            }
        }
    }
}
