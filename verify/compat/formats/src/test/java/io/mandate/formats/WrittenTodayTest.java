package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.JobsFixture;
import io.mandate.formats.library.KeysFixture;
import io.mandate.formats.library.RecordsFixture;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.stores.RecordServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Releases share stores and resources with the present library, so they must read what is written today. The present
 * library writes the fixtures again, and their lines must have the same fields as those of 771cf597, and as those of
 * 1230f2af apart from the additions that this release skips.
 */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WrittenTodayTest {
    private static final String MARK = "-x<mark>";

    @TempDir
    Path today;

    @TempDir
    Path scratch;

    @Test
    void keysAndValuesHaveTheFieldsOfTheReleases() throws Exception {
        KeysFixture.write(today, scratch);

        Set<String> shapes = shapesOfKeys(today, key -> true);
        Set<String> released = shapesOfKeys(Release.THIRD.fixture("keys"), key -> true);
        // Only a process on Linux has a mark.
        assertThat(OS.LINUX.isCurrentOs() ? shapes : withoutMarks(shapes))
                .isEqualTo(OS.LINUX.isCurrentOs() ? released : withoutMarks(released));
        // The second release does not read the records and listings of jobs.
        assertThat(withoutMarks(shapesOfKeys(today, key -> !key.matches("mandate/history/.*/jobs?/=.*"))))
                .isEqualTo(shapesOfKeys(Release.SECOND.fixture("keys"), key -> true));
    }

    @Test
    void jobsHaveTheFieldsOfTheLatestRelease() throws Exception {
        JobsFixture.write(today, scratch);

        assertThat(withoutMarks(shapesOfKeys(today, key -> true)))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.THIRD.fixture("jobs"), key -> true)));
    }

    @ParameterizedTest
    @CsvSource({"FILE, file/ledger.versions/v3", "OBJECT, object.json", "H2, h2.sql"})
    void guardsWriteTheFieldsOfTheReleases(GuardedLedger.Kind kind, String file) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        for (Release release : List.of(Release.SECOND, Release.THIRD)) {
            assertThat(shapes(today.resolve(file)))
                    .as("%s", release)
                    .isEqualTo(shapes(release.fixture("guards/" + file)));
        }
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(from = "MONGODB")
    void guardsOnMongoDbAndKafkaWriteTheFieldsOfTheLatestRelease(GuardedLedger.Kind kind) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        assertThat(shapes(kind.in(today))).isEqualTo(shapes(kind.in(Release.THIRD.fixture("guards"))));
    }

    /** The reader of a record stops after the last field that it knows, so a field may be added at the end. */
    @Test
    void recordsHaveTheFieldsOfTheReleasesAndALeaseAlsoHasTheTimeOfItsWrite() throws Exception {
        RecordsFixture.write(RecordServer.Kind.H2, today, scratch, RecordsFixture.LONG_TTL);

        assertThat(withoutMarks(shapes(today.resolve("h2.sql"))))
                .isEqualTo(withoutMarks(shapes(Release.THIRD.fixture("records/h2.sql"))))
                .containsExactlyInAnyOrderElementsOf(shapes(Release.SECOND.fixture("records/h2.sql")).stream()
                        .map(row -> row.replace("mandate-lease-2 # # # # # ", "mandate-lease-2 # # # # # # "))
                        .toList());
    }

    private static Set<String> shapesOfKeys(Path fixture, Predicate<String> read) throws IOException {
        return shapes(KeyDump.read(fixture.resolve("keys.jsonl")).stream()
                .filter(key -> read.test(key.key()))
                .flatMap(key -> Stream.concat(Stream.of(key.key()), key.value().lines())));
    }

    /** The second release reads only the lease at the start of a candidate's key, and the priority at its end. */
    private static Set<String> withoutMarks(Set<String> shapes) {
        return shapes.stream().map(shape -> shape.replace(MARK, "")).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> shapes(Path file) throws IOException {
        return shapes(Files.readAllLines(file).stream());
    }

    /** Masks what differs from one run to the next. The number in the name of a format stays. */
    private static Set<String> shapes(Stream<String> lines) {
        return lines.map(line -> line.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "<time>")
                        .replaceAll("-x\\p{XDigit}{16}\\b", MARK)
                        .replaceAll("(?<=base64\": \").*", "<session>")
                        .replaceAll("(?<=\\\\n)(\\p{XDigit}+@\\d+ ?)+", "<writers>")
                        .replaceAll("(?<=<time>\t)[^\t]+(?=\t[-\\p{XDigit}]{36}$)", "<host>")
                        .replaceAll("(?<=^owners |^previous |^mandate-plan-1z ).*", "<partitions>")
                        .replaceAll("(?<=mandate-writes\": \").*(?=\\.absent)", "<writes>")
                        .replaceAll("(?<=u0000mandate ).*", "<write and content>")
                        .replaceAll("(?<!mandate-[a-z]{4,6}[- ])\\b\\p{XDigit}+\\b", "#"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
