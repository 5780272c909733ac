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
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Releases share stores and resources with the present library, so they must read what is written today. The present
 * library writes the fixtures again, and their lines must have the same fields as those of 0.0.6. They must also have
 * those of 0.0.2 to 0.0.5, apart from the additions that a release skips. Each addition is named here.
 */
@Tag("slow")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WrittenTodayTest {
    private static final String MARK = "-x<mark>";

    /** No release before 0.0.4 reads a key below {@code mandate/origin/}. */
    private static final String[] COUNTER = {"mandate/origin/counter", "mandate-counter-1\t#\t#"};

    /** The token and the writer of a {@code StoreGuard}, in a key that no release before 0.0.4 reads. */
    private static final String[] TERM_OF_STORE_GUARD = {"shop/mandate/term", "# #"};

    @TempDir
    Path today;

    @TempDir
    Path scratch;

    @Test
    void keysAndValuesHaveTheFieldsOfTheReleases() throws Exception {
        KeysFixture.write(today, scratch);

        assertThat(withoutMarks(shapesOfKeys(today, key -> true)))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.SIXTH.fixture("keys"), key -> true)))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.FIFTH.fixture("keys"), key -> true)))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.FOURTH.fixture("keys"), key -> true)));
        Set<String> shapes = without(without(shapesOfKeys(today, key -> true), COUNTER), TERM_OF_STORE_GUARD);
        Set<String> released = shapesOfKeys(Release.THIRD.fixture("keys"), key -> true);
        // Only a process on Linux has a mark.
        assertThat(OS.LINUX.isCurrentOs() ? shapes : withoutMarks(shapes))
                .isEqualTo(OS.LINUX.isCurrentOs() ? released : withoutMarks(released));
        // The second release does not read the records and listings of jobs.
        Set<String> withoutJobs = shapesOfKeys(today, key -> !key.matches("mandate/history/.*/jobs?/=.*"));
        assertThat(withoutMarks(without(without(withoutJobs, COUNTER), TERM_OF_STORE_GUARD)))
                .isEqualTo(shapesOfKeys(Release.SECOND.fixture("keys"), key -> true));
    }

    @Test
    void jobsHaveTheFieldsOfTheReleases() throws Exception {
        JobsFixture.write(today, scratch);

        Set<String> written = withLimits(shapesOfKeys(today, key -> true));
        assertThat(withoutMarks(written))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.SIXTH.fixture("jobs"), key -> true)));
        // The releases before 0.0.6 skip this line.
        Set<String> known = without(written, "tally-#\t#\t#\t<time>");
        assertThat(withoutMarks(known))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.FIFTH.fixture("jobs"), key -> true)))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.FOURTH.fixture("jobs"), key -> true)));
        assertThat(withoutMarks(without(without(known, COUNTER), "pauses\t<time>\t-")))
                .isEqualTo(withoutMarks(shapesOfKeys(Release.THIRD.fixture("jobs"), key -> true)));
    }

    @Test
    void aMoveWritesTheFieldsOfTheReleases() throws Exception {
        try (LeaseStore store = SimulatedStore.inMemory();
                ElectionRuntime runtime = ElectionRuntime.create()) {
            ElectionBuilder renamed = Election.on(store).runtime(runtime).name("invoices/eu");
            assertThat(renamed.move("rename").formerName("billing").run()).isTrue();

            renamed.lock().acquire().close();
            // 0.0.4 skips these.
            List<String> added = List.of(
                    "departure\t#\t",
                    "mandate/origin/+invoices%2Feu",
                    "mandate-transit-1",
                    "transit\tinvoices/eu\tbilling\trename\t#\ttogether\t#\t");

            assertThat(shapes(store.list("mandate/origin/", 10).toCompletableFuture().join().stream()
                            .flatMap(key -> Stream.concat(
                                    Stream.of(key.key()), key.value().lines()))))
                    .isSubsetOf(shapesOfKeys(Release.SIXTH.fixture("changes"), key -> true))
                    .isSubsetOf(shapesOfKeys(Release.FIFTH.fixture("changes"), key -> true))
                    .containsAll(added)
                    .filteredOn(shape -> !added.contains(shape))
                    .containsExactlyInAnyOrder(
                            COUNTER[0],
                            COUNTER[1],
                            "mandate/origin/=billing",
                            "mandate/origin/=invoices%2Feu",
                            "mandate-move-1",
                            "move\tbilling\t#\trename",
                            "move\tinvoices/eu\t#\trename",
                            "arrival\t#\t#\t#\ttogether",
                            "former\tbilling",
                            "former\tinvoices/eu")
                    .isSubsetOf(shapesOfKeys(Release.FOURTH.fixture("changes"), key -> true));
        }
    }

    @Test
    void aMoveOfHeldLocksWritesTheFieldsOfTheReleases() throws Exception {
        TransitFixture.write(today, scratch);

        // The candidates and histories of the movers depend on how their steps interleave.
        Predicate<String> read = key -> key.matches("mandate/origin/[=+]shedlock|shedlock/.*/lock");
        for (String store : List.of("source", "destination")) {
            assertThat(shapesOfKeys(today.resolve(store), read))
                    .as(store)
                    .isEqualTo(shapesOfKeys(Release.SIXTH.fixture("transit/" + store), read))
                    .isEqualTo(shapesOfKeys(Release.FIFTH.fixture("transit/" + store), read));
        }
    }

    @Test
    void aHistoryHasTheFieldsOfTheReleases() throws Exception {
        HistoryFixture.write(today, scratch);

        Predicate<String> read = key -> key.endsWith("/state");
        assertThat(shapesOfKeys(today, read))
                .isEqualTo(shapesOfKeys(Release.SIXTH.fixture("history"), read))
                .isEqualTo(shapesOfKeys(Release.FIFTH.fixture("history"), read));
    }

    @Test
    void guardedJobsAndNamedSchemasWriteTheRowsOfTheReleases() throws Exception {
        GuardedJobsFixture.write(today);
        SqlFixture.writeNamedSchema(today);

        for (String file : List.of(GuardedJobsFixture.FILE, SqlFixture.NAMED_SCHEMA)) {
            assertThat(shapes(today.resolve(file)))
                    .as(file)
                    .isEqualTo(shapes(Release.SIXTH.fixture("sql/" + file)))
                    .isEqualTo(shapes(Release.FIFTH.fixture("sql/" + file)));
        }
    }

    @Test
    void lanesAndEffectsWriteTheRowsOfTheLatestRelease() throws Exception {
        PiecesFixture.write(today);

        for (String file : List.of(PiecesFixture.LANES, PiecesFixture.EFFECTS)) {
            assertThat(shapes(today.resolve(file))).as(file).isEqualTo(shapes(Release.SIXTH.fixture("sql/" + file)));
        }
    }

    @Test
    void partitionsHaveTheFieldsAndRowsOfTheLatestRelease() throws Exception {
        PartitionsFixture.write(today, scratch);

        Path released = Release.SIXTH.fixture("partitions");
        // The histories of terms and the ends of slots may be written after the keys are saved.
        Predicate<String> read = key -> !key.matches(".*/terms|mandate/schedules/.*");
        Set<String> written = shapesOfKeys(today, read);
        // Only a run that has lasted for some time stores its position.
        written.removeIf(shape -> shape.startsWith("position-"));
        assertThat(withoutMarks(written)).isEqualTo(withoutMarks(shapesOfKeys(released, read)));
        // The lines of the ledger come in the order in which the partitions have committed.
        Predicate<String> ofGuard = row -> row.startsWith("INSERT INTO mandate_");
        assertThat(rows(today.resolve(PartitionsFixture.TABLES)).stream().filter(ofGuard))
                .containsExactlyElementsOf(rows(released.resolve(PartitionsFixture.TABLES)).stream()
                        .filter(ofGuard)
                        .toList());
    }

    @Test
    void unfinishedSlotsHaveTheFieldsOfTheLatestRelease() throws Exception {
        UnfinishedFixture.write(today, scratch);

        Predicate<String> read = key -> key.endsWith("/state");
        assertThat(withLimits(shapesOfKeys(today, read)))
                .isEqualTo(shapesOfKeys(Release.SIXTH.fixture("unfinished"), read));
    }

    @Test
    void aMoveOfAnElectionWritesTheFieldsOfTheLatestRelease() throws Exception {
        HandOverFixture.write(today, scratch);

        Predicate<String> read = key -> key.matches("mandate/origin/[=+].*");
        assertThat(shapesOfKeys(today, read)).isEqualTo(shapesOfKeys(Release.SIXTH.fixture("hand-over"), read));
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRESQL"})
    void aSessionGuardWritesTheRowsOfTheLatestRelease(SessionsFixture.Server server) throws Exception {
        SessionsFixture.write(server, today);

        for (SessionsFixture.State state : SessionsFixture.State.values()) {
            assertThat(rows(state.tables(server, today)))
                    .as("%s", state)
                    .isEqualTo(rows(state.tables(server, Release.SIXTH.fixture("sessions"))));
        }
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void aSessionGuardOnMySqlWritesThemToo(SessionsFixture.Server server) throws Exception {
        aSessionGuardWritesTheRowsOfTheLatestRelease(server);
    }

    /** The lines that a guard adds to those of the releases before 0.0.4. */
    private static String[] additionsOf(GuardedLedger.Kind kind) {
        return switch (kind) {
            // The id and the result of one more operation.
            case FILE -> new String[] {"\tmandatewriter\t#\t#", "retention\t#\t#\tinvoice # ü\tinvoice #"};
            case MONGODB -> new String[] {"      \"writer\": {", "      \"writerVersion\": {"};
            case MONGODB_DOCUMENT ->
                new String[] {
                    "        \"writer\": {",
                    "            \"kept\": {",
                    "              \"$numberInt\": \"#\"",
                    "            }"
                };
            case KAFKA ->
                new String[] {
                    "        \"headers\": \"mandate-writer=# mandate-epoch=#:#\"",
                    "        \"headers\": \"mandate-kept=#\""
                };
            case OBJECT, H2, POSTGRESQL, MARIADB, MYSQL, MONGODB_TWO_FENCES -> new String[0];
        };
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
    void guardsWriteTheFieldsOfTheReleases(GuardedLedger.Kind kind, String file) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        assertThat(shapes(today.resolve(file)))
                .isEqualTo(shapes(Release.SIXTH.fixture("guards/" + file)))
                .isEqualTo(shapes(Release.FIFTH.fixture("guards/" + file)))
                .isEqualTo(shapes(Release.FOURTH.fixture("guards/" + file)));
        for (Release release : List.of(Release.SECOND, Release.THIRD)) {
            assertThat(without(shapes(today.resolve(file)), additionsOf(kind)))
                    .as("%s", release)
                    .isEqualTo(shapes(release.fixture("guards/" + file)));
        }
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(from = "MONGODB")
    void guardsOnMongoDbAndKafkaWriteTheFieldsOfTheReleases(GuardedLedger.Kind kind) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        assertThat(shapes(kind.in(today)))
                .isEqualTo(shapes(kind.in(Release.SIXTH.fixture("guards"))))
                .isEqualTo(shapes(kind.in(Release.FIFTH.fixture("guards"))))
                .isEqualTo(shapes(kind.in(Release.FOURTH.fixture("guards"))));
        if (Release.THIRD.isAtLeast(kind.since())) {
            assertThat(without(withoutCommas(shapes(kind.in(today))), additionsOf(kind)))
                    .isEqualTo(withoutCommas(shapes(kind.in(Release.THIRD.fixture("guards")))));
        }
    }

    @Tag("servers")
    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void guardsOnMySqlWriteTheRowsOfTheReleases(GuardedLedger.Kind kind) throws Exception {
        GuardedLedger.write(kind, today, scratch);

        Set<String> rows = rows(kind.in(today));
        assertThat(rows)
                .isEqualTo(rows(kind.in(Release.SIXTH.fixture("guards"))))
                .isEqualTo(rows(kind.in(Release.FIFTH.fixture("guards"))));
        // No resource begins with a space, so 0.0.4 never reads this row.
        assertThat(without(rows, "INSERT INTO mandate_fence VALUES (' handover #', '#', #, #);"))
                .isEqualTo(rows(kind.in(Release.FOURTH.fixture("guards"))));
    }

    /** Leaves out the definitions of the tables, which each version of a server prints in its own way. */
    private static Set<String> rows(Path file) throws IOException {
        return shapes(Files.readAllLines(file).stream().filter(line -> line.startsWith("INSERT")));
    }

    /** The reader of a record stops after the last field that it knows, so a field may be added at the end. */
    @Test
    void recordsHaveTheFieldsOfTheReleasesAndALeaseAlsoHasTheTimeOfItsWrite() throws Exception {
        RecordsFixture.write(RecordServer.Kind.H2, today, scratch, RecordsFixture.LONG_TTL);

        assertThat(withoutMarks(shapes(today.resolve("h2.sql"))))
                .isEqualTo(withoutMarks(shapes(Release.SIXTH.fixture("records/h2.sql"))))
                .isEqualTo(withoutMarks(shapes(Release.FIFTH.fixture("records/h2.sql"))))
                .isEqualTo(withoutMarks(shapes(Release.FOURTH.fixture("records/h2.sql"))));
        String counter = "INSERT INTO MANDATE VALUES ('keys/#', '#::#-#-#-#-#', STRINGTOUTF8('# mandate-keys-2 # # # "
                + COUNTER[0] + " # " + COUNTER[1] + " # # # '), '');";
        assertThat(withoutMarks(without(shapes(today.resolve("h2.sql")), counter)))
                .isEqualTo(withoutMarks(shapes(Release.THIRD.fixture("records/h2.sql"))))
                .containsExactlyInAnyOrderElementsOf(shapes(Release.SECOND.fixture("records/h2.sql")).stream()
                        .map(row -> row.replace("mandate-lease-2 # # # # # ", "mandate-lease-2 # # # # # # "))
                        .toList());
    }

    /** Removes additions, which must be there. */
    private static Set<String> without(Set<String> shapes, String... additions) {
        Set<String> rest = new TreeSet<>(shapes);
        for (String addition : additions) {
            assertThat(rest).contains(addition);
            rest.remove(addition);
        }
        return rest;
    }

    /** In JSON, an addition gives the field before it a comma. */
    private static Set<String> withoutCommas(Set<String> shapes) {
        return shapes.stream().map(shape -> shape.replaceAll(",$", "")).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> shapesOfKeys(Path fixture, Predicate<String> read) throws IOException {
        return shapes(KeyDump.read(fixture.resolve("keys.jsonl")).stream()
                .filter(key -> read.test(key.key()))
                .flatMap(key -> Stream.concat(Stream.of(key.key()), key.value().lines())));
    }

    /**
     * Fills in the time at which a planned attempt lapses. That field is optional in every release. Their fixtures have
     * it, but today a job that catches up makes its last attempt however late.
     */
    private static Set<String> withLimits(Set<String> shapes) {
        return shapes.stream()
                .map(shape -> shape.replaceFirst(
                        "^((?:repeat|extras-#\trequested\t<time>)\t<time>\t#\t<time>\t)-", "$1<time>"))
                .collect(Collectors.toCollection(TreeSet::new));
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
