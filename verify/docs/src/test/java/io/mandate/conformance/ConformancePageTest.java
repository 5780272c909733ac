package io.mandate.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.verify.result.TestCase;
import io.mandate.verify.result.TestCase.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

class ConformancePageTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path PAGE = ROOT.resolve("docs/reference/conformance.md");
    private static final Pattern ADAPTER = Pattern.compile("<module>(library/stores/.+?)</module>");

    /** The stores of the manual. The page names those that have no result. */
    private static final List<String> OFFERED = List.of(
            "Azure Blob",
            "Cassandra",
            "CockroachDB",
            "Consul",
            "DynamoDB",
            "etcd",
            "H2",
            "Kubernetes",
            "Mandate",
            "MariaDB",
            "MongoDB",
            "MySQL",
            "Oracle",
            "PostgreSQL",
            "S3",
            "Spanner",
            "SQL Server",
            "ZooKeeper");

    private static final Suite KEYS =
            new Suite("Keys", "About keys.", List.of(new Check("S", "one"), new Check("S", "two")));

    /** {@code verify/run} writes the page by this test. */
    @Test
    @EnabledIfSystemProperty(named = "conformance.page", matches = ".+")
    void writesThePage() throws IOException {
        Path results = Path.of(System.getProperty("conformance.results"));
        Files.writeString(
                Path.of(System.getProperty("conformance.page")),
                ConformancePage.of(
                        TestedStore.read(results, testedModules(), OFFERED),
                        Guards.read(results),
                        Suite.all(),
                        io.mandate.verify.result.Result.state()));
    }

    @Test
    void theLongPlanRunsTheSuitesOfEveryAdapter() throws IOException {
        assertThat(Pattern.compile("(?m)^ *\\d+ +conformance (\\S+)")
                        .matcher(Files.readString(ROOT.resolve("verify/plans/long")))
                        .results()
                        .map(step -> step.group(1)))
                .containsExactlyInAnyOrderElementsOf(testedModules());
    }

    /** Whether the checks still pass is for the tests of the adapters. */
    @Test
    void thePageCountsEveryCheckAndHasEveryAdapter() throws IOException {
        String page = Files.readString(PAGE);
        String remedy = "run ./dev verification long, which writes " + PAGE;
        assertThat(adapters())
                .as(remedy)
                .isNotEmpty()
                .allSatisfy(adapter -> assertThat(page).contains("`" + adapter + "`"));
        assertThat(Suite.all())
                .as(remedy)
                .allSatisfy(suite -> assertThat(page)
                        .contains(
                                "\n| " + suite.title() + " | " + suite.checks().size() + " |"));
        List<String> rules = Suite.all().stream()
                .flatMap(suite -> suite.checks().stream())
                .map(Check::rule)
                .toList();
        assertThat(page.substring(page.indexOf("\n## Exceptions"))
                        .lines()
                        .filter(line -> line.startsWith("| ") && !line.startsWith("| check |"))
                        .map(line -> line.split("\\|", -1)[1].strip()))
                .as(remedy)
                .isSubsetOf(rules);
    }

    private static List<String> testedModules() throws IOException {
        return Stream.concat(adapters().stream(), Stream.of("verify/system")).toList();
    }

    /** The modules that offer a store; others are shared by them. */
    private static List<String> adapters() throws IOException {
        return ADAPTER.matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> module.group(1))
                .filter(module -> Files.isDirectory(ROOT.resolve(module + "/src/main/resources/META-INF/services")))
                .toList();
    }

    @Test
    void resultsOfAllClassesAreJoined(@TempDir Path root) throws IOException {
        write(root, "stores-sql/checks/one", "My SQL 9.7", "S\tone\tskipped\tno watches", "S\ttwo\tpassed\t");
        write(root, "stores-sql/checks/two", "My SQL 8.0.1", "S\tone\tpassed\t", "S\ttwo\tfailed\t");
        write(root, "stores-new/checks/one", "new", "S\tone\tskipped\tno watches", "S\ttwo\tpassed\t");
        write(root, "system/checks/one", "Blob (emulator 3)", "S\ttwo\tpassed\t");
        write(root, "system/checks/two", "Blob (MinIO 2025-01-20)", "S\ttwo\tpassed\t");
        write(root, "system/checks/three", "Mandate (that commit)", "S\ttwo\tpassed\t");
        Suite records = new Suite("Records", "About records.", List.of(new Check("R", "three")));

        SortedMap<String, TestedStore> stores = TestedStore.read(
                root, List.of("stores/sql", "stores/new", "stores/untested", "system"), List.of("Blob", "Oracle"));

        assertThat(ConformancePage.of(stores, List.of(), List.of(KEYS, records), "abc"))
                .contains("""
                | store | run on | version | tests in | Basics | Records |
                |---|---|---|---|---|---|
                | Blob | emulator | emulator 3 | `system` | partly run | not run |
                | Blob on MinIO | server | 2025-01-20 | `system` | partly run | not run |
                | Mandate | server | this state | `system` | partly run | does not apply |
                | My SQL | server | 8.0.1, 9.7 | `stores/sql` | ✗ | not run |
                | new | server | unknown | `stores/new` | ✓ | not run |

                No suite has run on Oracle.
                """)
                .doesNotContain("|  |", "eased")
                .endsWith("""
                | check | stores | result |
                |---|---|---|
                | one | new | does not apply: no watches |
                | two | My SQL | **failed** |
                """);
    }

    @Test
    void doesNotCallH2AServer(@TempDir Path root) throws IOException {
        write(root, "sql/checks/one", "H2 2.5", "S\tone\tpassed\t", "S\ttwo\tpassed\t");

        assertThat(ConformancePage.of(TestedStore.read(root, List.of("sql"), OFFERED), List.of(), List.of(KEYS), "abc"))
                .contains("| H2 | embedded database | 2.5 |");
    }

    @Test
    void saysHowTheTestOfSpannerIsEased(@TempDir Path root) throws IOException {
        write(root, "sql/checks/one", "Spanner (emulator)", "S\tone\tpassed\t", "S\ttwo\tpassed\t");

        assertThat(ConformancePage.of(TestedStore.read(root, List.of("sql"), OFFERED), List.of(), List.of(KEYS), "abc"))
                .contains("| Spanner | emulator | unknown | `sql` | ✓ |", "an eased test", "take turns");
    }

    @Test
    void aGuardHasARowForEachResult() {
        List<TestCase> tests = List.of(
                new TestCase("store.jdbc.DialectGuardTest$MySql", "one", Outcome.PASSED, ""),
                new TestCase("store.jdbc.DialectGuardTest$Sqlite", "one", Outcome.PASSED, ""),
                new TestCase("store.jdbc.DialectGuardTest$Db2", "one", Outcome.FAILED, "no"),
                new TestCase("store.jdbc.DialectGuardTest$Oracle", "one", Outcome.PASSED, ""));

        assertThat(Guards.table(tests).markdown())
                .contains(
                        "| `JdbcGuard` | MySQL, SQLite | ✓ |",
                        "| `JdbcGuard` | stand-ins | ✗ |",
                        "| `KafkaGuard` | Kafka | not run |");
    }

    @Test
    void anEmulatorDoesNotPassForTheRealServer(@TempDir Path root) throws IOException {
        write(root, "blob/checks/one", "Blob 3", "S\tone\tpassed\t");
        write(root, "blob/checks/two", "Blob (emulator 3)", "S\ttwo\tpassed\t");

        assertThatThrownBy(() -> TestedStore.read(root, List.of("blob"), List.of()))
                .hasMessageContainingAll("Blob (emulator 3)", "another name");
    }

    /** Writes a file into a slice, and the slice's result. */
    private static void write(Path results, String file, String... lines) throws IOException {
        Path slices = results.resolve("conformance");
        Path slice = slices.resolve(file.replaceFirst("/.*", ""));
        io.mandate.verify.result.Result.once(
                slice, (result, directory) -> Files.createDirectory(slice.resolve("checks")));
        Files.write(slices.resolve(file), List.of(lines));
    }
}
