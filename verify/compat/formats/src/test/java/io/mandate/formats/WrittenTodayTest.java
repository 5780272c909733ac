package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.KeysFixture;
import io.mandate.formats.library.RecordsFixture;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.stores.RecordServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The latest release shares stores and resources with the present library, so it must read what is written today. The
 * present library writes the fixtures again, and their lines must have the same fields as those of the release.
 */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WrittenTodayTest {
    @TempDir
    Path today;

    @TempDir
    Path scratch;

    @Test
    void keysAndValuesHaveTheFieldsOfTheLatestRelease() throws Exception {
        KeysFixture.write(today, scratch);

        assertThat(shapesOfKeys(today)).isEqualTo(shapesOfKeys(Release.LATEST.fixture("keys")));
    }

    @ParameterizedTest
    @CsvSource({"FILE, file/ledger.versions/v3", "OBJECT, object.json", "H2, h2.sql"})
    void guardsWriteTheFieldsOfTheLatestRelease(GuardedLedger.Kind kind, String file) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        assertThat(shapes(today.resolve(file))).isEqualTo(shapes(Release.LATEST.fixture("guards/" + file)));
    }

    /** The reader of a record stops after the last field that it knows, so a field may be added at the end. */
    @Test
    void recordsHaveTheFieldsOfTheLatestReleaseAndALeaseAlsoHasTheTimeOfItsWrite() throws Exception {
        RecordsFixture.write(RecordServer.Kind.H2, today, scratch);

        assertThat(shapes(today.resolve("h2.sql")))
                .containsExactlyInAnyOrderElementsOf(shapes(Release.LATEST.fixture("records/h2.sql")).stream()
                        .map(row -> row.replace("mandate-lease-2 # # # # # ", "mandate-lease-2 # # # # # # "))
                        .toList());
    }

    private static Set<String> shapesOfKeys(Path fixture) throws IOException {
        return shapes(KeyDump.read(fixture.resolve("keys.jsonl")).stream()
                // The release does not read the records and listings of jobs.
                .filter(key -> !key.key().matches("mandate/history/.*/jobs?/=.*"))
                .flatMap(key -> Stream.concat(Stream.of(key.key()), key.value().lines())));
    }

    private static Set<String> shapes(Path file) throws IOException {
        return shapes(Files.readAllLines(file).stream());
    }

    /** Masks what differs from one run to the next. The number in the name of a format stays. */
    private static Set<String> shapes(Stream<String> lines) {
        return lines.map(line -> line.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "<time>")
                        // The release reads only the lease at the start of a candidate's key, and the priority at its
                        // end.
                        .replaceAll("-x\\p{XDigit}{16}\\b", "")
                        .replaceAll("(?<=<time>\t)[^\t]+(?=\t[-\\p{XDigit}]{36}$)", "<host>")
                        .replaceAll("(?<=^owners |^previous |^mandate-plan-1z ).*", "<partitions>")
                        .replaceAll("(?<=mandate-writes\": \").*(?=\\.absent)", "<writes>")
                        .replaceAll("(?<=u0000mandate ).*", "<write and content>")
                        .replaceAll("(?<!mandate-[a-z]{4,6}[- ])\\b\\p{XDigit}+\\b", "#"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
