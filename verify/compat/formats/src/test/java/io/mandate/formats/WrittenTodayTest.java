package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.library.GuardedJobsFixture;
import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.HandOverFixture;
import io.mandate.formats.library.HistoryFixture;
import io.mandate.formats.library.JobsFixture;
import io.mandate.formats.library.KeysFixture;
import io.mandate.formats.library.PartitionsFixture;
import io.mandate.formats.library.PiecesFixture;
import io.mandate.formats.library.ProgressFixture;
import io.mandate.formats.library.RecordsFixture;
import io.mandate.formats.library.SessionsFixture;
import io.mandate.formats.library.SqlFixture;
import io.mandate.formats.library.TransitFixture;
import io.mandate.formats.library.UnfinishedFixture;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.stores.RecordServer;
import io.mandate.testkit.SimulatedStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The latest release shares stores and resources with the present library, so it must read what is written today. The
 * present library writes the fixtures again, and their lines must have the same fields as those of that release. An
 * addition that the release skips must be named here.
 */
@Tag("slow")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WrittenTodayTest {
    private static final String MARK = "-x<mark>";

    /** The lines of a job's record that the release skips. */
    private static final String ADDED_LINES = "(form-1|skipped-1)\t.*";

    @TempDir
    Path today;

    @TempDir
    Path scratch;

    @Test
    void keysAndValuesHaveTheFieldsOfTheRelease() throws Exception {
        KeysFixture.write(today, scratch);

        // A job that skips missed runs leaves its slot record as the release writes it at the claim: without an end.
        assertThat(withoutMarks(shapesOfKeys(today, key -> true)).stream()
                        .map(shape -> shape.replace("<time> # -", "<time> # <time>")))
                .containsExactlyInAnyOrderElementsOf(
                        withoutMarks(shapesOfKeys(Release.LATEST.fixture("keys"), key -> true)));
    }

    @Test
    void jobsHaveTheFieldsOfTheRelease() throws Exception {
        JobsFixture.write(today, scratch);

        Set<String> written = shapesOfKeys(today, key -> true);
        assertThat(withoutMarks(written))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.LATEST.fixture("jobs"), key -> true)));
    }

    @Test
    void aMoveWritesTheFieldsOfTheRelease() throws Exception {
        try (LeaseStore store = SimulatedStore.inMemory();
                ElectionRuntime runtime = ElectionRuntime.create()) {
            ElectionBuilder renamed = Election.on(store).runtime(runtime).name("invoices/eu");
            assertThat(renamed.move("rename").formerName("billing").run()).isTrue();

            renamed.lock().acquire().close();

            assertThat(shapes(store.list("mandate/origin/", 10).toCompletableFuture().join().stream()
                            .flatMap(key -> Stream.concat(
                                    Stream.of(key.key()), key.value().lines()))))
                    .isSubsetOf(shapesOfKeys(Release.LATEST.fixture("changes"), key -> true))
                    .containsExactlyInAnyOrder(
                            "mandate/origin/counter",
                            "mandate-counter-1\t#\t#",
                            "departure\t#\t",
                            "mandate/origin/+invoices%2Feu",
                            "mandate-transit-1",
                            "transit\tinvoices/eu\tbilling\trename\t#\ttogether\t#\t",
                            "mandate/origin/=billing",
                            "mandate/origin/=invoices%2Feu",
                            "mandate-move-1",
                            "move\tbilling\t#\trename",
                            "move\tinvoices/eu\t#\trename",
                            "arrival\t#\t#\t#\ttogether",
                            "former\tbilling",
                            "former\tinvoices/eu");
        }
    }

    @Test
    void aMoveOfHeldLocksWritesTheFieldsOfTheRelease() throws Exception {
        TransitFixture.write(today, scratch);

        // The candidates and histories of the movers depend on how their steps interleave.
        Predicate<String> read = key -> key.matches("mandate/origin/[=+]shedlock|shedlock/.*/lock");
        for (String store : List.of("source", "destination")) {
            assertThat(shapesOfKeys(today.resolve(store), read))
                    .as(store)
                    .isEqualTo(shapesOfKeys(Release.LATEST.fixture("transit/" + store), read));
        }
    }

    @Test
    void aHistoryHasTheFieldsOfTheRelease() throws Exception {
        HistoryFixture.write(today, scratch);

        Predicate<String> read = key -> key.endsWith("/state");
        assertThat(shapesOfKeys(today, read)).isEqualTo(shapesOfKeys(Release.LATEST.fixture("history"), read));
    }

    @Test
    void guardedJobsAndNamedSchemasWriteTheRowsOfTheRelease() throws Exception {
        GuardedJobsFixture.write(today);
        SqlFixture.writeNamedSchema(today);

        for (String file : List.of(GuardedJobsFixture.FILE, SqlFixture.NAMED_SCHEMA)) {
            assertThat(shapes(today.resolve(file))).as(file).isEqualTo(shapes(Release.LATEST.fixture("sql/" + file)));
        }
    }

    @Test
    void lanesAndEffectsWriteTheRowsOfTheRelease() throws Exception {
        PiecesFixture.write(today);
        PiecesFixture.writeUnsent(today);

        for (String file : List.of(PiecesFixture.LANES, PiecesFixture.EFFECTS, PiecesFixture.UNSENT)) {
            assertThat(shapes(today.resolve(file))).as(file).isEqualTo(shapes(Release.LATEST.fixture("sql/" + file)));
        }
    }

    @Test
    void partitionsHaveTheFieldsAndRowsOfTheRelease() throws Exception {
        PartitionsFixture.write(today, scratch);

        Path released = Release.LATEST.fixture("partitions");
        // The histories of terms and the ends of slots may be written after the keys are saved.
        Predicate<String> read = key -> !key.matches(".*/terms|mandate/schedules/.*");
        assertThat(withoutPositions(withoutMarks(shapesOfKeys(today, read))))
                .isEqualTo(withoutPositions(withoutMarks(shapesOfKeys(released, read))));
        // The lines of the ledger come in the order in which the partitions have committed.
        Predicate<String> ofGuard = row -> row.startsWith("INSERT INTO mandate_");
        assertThat(rows(today.resolve(PartitionsFixture.TABLES)).stream().filter(ofGuard))
                .containsExactlyElementsOf(rows(released.resolve(PartitionsFixture.TABLES)).stream()
                        .filter(ofGuard)
                        .toList());
    }

    @Test
    void unfinishedSlotsHaveTheFieldsOfTheRelease() throws Exception {
        UnfinishedFixture.write(today, scratch);

        Predicate<String> read = key -> key.endsWith("/state");
        assertThat(shapesOfKeys(today, read)).isEqualTo(shapesOfKeys(Release.LATEST.fixture("unfinished"), read));
    }

    @Test
    void theProgressOfPiecesHasTheFieldsOfTheRelease() throws Exception {
        ProgressFixture.write(today, scratch);

        Predicate<String> read = key -> key.endsWith("/state");
        assertThat(shapesOfKeys(today, read)).isEqualTo(shapesOfKeys(Release.LATEST.fixture("progress"), read));
    }

    @Test
    void aMoveOfAnElectionWritesTheFieldsOfTheRelease() throws Exception {
        HandOverFixture.write(today, scratch);

        Predicate<String> read = key -> key.matches("mandate/origin/[=+].*");
        assertThat(shapesOfKeys(today, read)).isEqualTo(shapesOfKeys(Release.LATEST.fixture("hand-over"), read));
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL"})
    void aSessionGuardWritesTheRowsOfTheRelease(SessionsFixture.Server server) throws Exception {
        SessionsFixture.write(server, today);

        for (SessionsFixture.State state : SessionsFixture.State.values()) {
            assertThat(rows(state.tables(server, today)))
                    .as("%s", state)
                    .isEqualTo(rows(state.tables(server, Release.LATEST.fixture("sessions"))));
        }
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void aSessionGuardOnMySqlWritesThemToo(SessionsFixture.Server server) throws Exception {
        aSessionGuardWritesTheRowsOfTheRelease(server);
    }

    @Test
    void objectsAndTablesHaveTheirAdditionsWithinIdsAndNumbers() throws Exception {
        GuardedLedger.write(GuardedLedger.Kind.OBJECT, today, scratch);
        GuardedLedger.write(GuardedLedger.Kind.H2, today, scratch);

        assertThat(today.resolve("object.json"))
                .content(StandardCharsets.UTF_8)
                .containsPattern("mandate-writes\": \"([\\w-]{12}[0-9a-z]{8}\\.){3}absent\"");
        long version = Files.readAllLines(today.resolve("h2.sql")).stream()
                .filter(row -> row.startsWith("INSERT INTO MANDATE_FENCE"))
                .mapToLong(row -> Long.parseLong(row.replaceAll(".*, (\\d+)\\);", "$1")))
                .findFirst()
                .orElseThrow();
        assertThat(version >>> 62).as("the bit that announces a writer").isOne();
        long recorded = Files.readAllLines(today.resolve("h2.sql")).stream()
                .filter(row -> row.startsWith("INSERT INTO MANDATE_OPERATION"))
                .mapToLong(row -> Long.parseLong(row.replaceAll(".*, (\\d+), '.*", "$1")))
                .findFirst()
                .orElseThrow();
        assertThat(recorded >>> 42).as("the retention above the time").isPositive();
    }

    @ParameterizedTest
    @CsvSource({"FILE, file/ledger.versions/v3", "OBJECT, object.json", "H2, h2.sql"})
    void guardsWriteTheFieldsOfTheRelease(GuardedLedger.Kind kind, String file) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        assertThat(shapes(today.resolve(file))).isEqualTo(shapes(Release.LATEST.fixture("guards/" + file)));
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(from = "MONGODB")
    void guardsOnMongoDbAndKafkaWriteTheFieldsOfTheRelease(GuardedLedger.Kind kind) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        assertThat(shapes(kind.in(today))).isEqualTo(shapes(kind.in(Release.LATEST.fixture("guards"))));
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void guardsOnMySqlWriteTheRowsOfTheRelease(GuardedLedger.Kind kind) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        Set<String> rows = rows(kind.in(today));
        assertThat(rows).isEqualTo(rows(kind.in(Release.LATEST.fixture("guards"))));
    }

    /** Leaves out the definitions of the tables, which each version of a server prints in its own way. */
    private static Set<String> rows(Path file) throws IOException {
        return shapes(Files.readAllLines(file).stream().filter(line -> line.startsWith("INSERT")));
    }

    @Test
    void recordsHaveTheFieldsOfTheRelease() throws Exception {
        RecordsFixture.write(RecordServer.Kind.H2, today, scratch, RecordsFixture.LONG_TTL);

        assertThat(withoutMarks(shapes(today.resolve("h2.sql"))))
                .isEqualTo(withoutMarks(shapes(Release.LATEST.fixture("records/h2.sql"))));
    }

    /** Only a run that has lasted for some time stores its position. */
    private static List<String> withoutPositions(Set<String> shapes) {
        return shapes.stream().filter(shape -> !shape.startsWith("position-")).toList();
    }

    private static Set<String> shapesOfKeys(Path fixture, Predicate<String> read) throws IOException {
        return shapes(KeyDump.read(fixture.resolve("keys.jsonl")).stream()
                .filter(key -> read.test(key.key()))
                .flatMap(key -> Stream.concat(Stream.of(key.key()), key.value().lines()))
                .filter(line -> !line.matches(ADDED_LINES)));
    }

    /** Only a process on Linux has a mark. */
    private static Set<String> withoutMarks(Set<String> shapes) {
        return shapes.stream().map(shape -> shape.replace(MARK, "")).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> shapes(Path file) throws IOException {
        return shapes(Files.readAllLines(file).stream());
    }

    /** Masks what differs from one run to the next. The number in the name of a format stays. */
    private static Set<String> shapes(Stream<String> lines) {
        return lines.map(line -> line.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "<time>")
                        .replaceAll("\\d{4}-\\d\\d-\\d\\d [\\d:.]+[-+][\\d:]+", "<start of a session>")
                        .replaceAll("(?<=\\d )PT[-\\d.HMS]+ -?(?=\\d)", "<distance> ")
                        .replaceAll("-x\\p{XDigit}{16}\\b", MARK)
                        .replaceAll("(?<=base64\": \").*", "<session>")
                        .replaceAll("(?<=\\\\n)(\\p{XDigit}+@\\d+ ?)+", "<writers>")
                        .replaceAll("(?<=<time>\t)[^\t]+(?=\t[-\\p{XDigit}]{36}(\treleased)?$)", "<host>")
                        .replaceAll("(?<=^owners |^previous |^mandate-plan-1z ).*", "<partitions>")
                        .replaceAll("(?<=mandate-writes\": \").*(?=\\.absent)", "<writes>")
                        .replaceAll("(?<=u0000mandate ).*", "<write and content>")
                        .replaceAll("(?<!mandate-[a-z]{4,7}[- ])\\b\\p{XDigit}+\\b", "#"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
