package io.mandate.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConformancePageTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path PAGE = ROOT.resolve("docs/reference/conformance.md");
    private static final Pattern ADAPTER = Pattern.compile("<module>(library/stores/.+?)</module>");

    /** The stores of the manual for which tests may have no server. All others get their rows from their results. */
    private static final List<String> OFFERED = List.of("CockroachDB", "Oracle", "S3", "Spanner", "SQL Server");

    /** Whether the checks still pass is for the tests of the adapters. */
    @Test
    void thePageCountsEveryCheckAndHasEveryAdapter() throws IOException {
        List<String> adapters = adapters();
        if (Boolean.getBoolean("conformance.rewrite")) {
            List<String> modules = new ArrayList<>(adapters);
            modules.add("verify/system");
            String commit = System.getProperty("conformance.commit", "unknown");
            Files.writeString(PAGE, ConformancePage.of(TestedStore.read(ROOT, modules, OFFERED), Suite.all(), commit));
        }
        String page = Files.readString(PAGE);
        String remedy = "run ./dev conformance, which writes " + PAGE;
        assertThat(adapters)
                .as(remedy)
                .isNotEmpty()
                .allSatisfy(adapter -> assertThat(page).contains("`" + adapter + "`"));
        assertThat(page).as(remedy).contains(ConformancePage.section(Suite.all()) + "\n## Exceptions");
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
        write(
                root,
                "stores/sql/target/conformance/one",
                "My SQL 9.7",
                "S\tone\tskipped\tno watches",
                "S\ttwo\tpassed\t");
        write(root, "stores/sql/target/conformance/two", "My SQL 8.0.1", "S\tone\tpassed\t", "S\ttwo\tfailed\t");
        write(root, "stores/new/target/conformance/one", "new", "S\tone\tskipped\tno watches");
        write(root, "verify/system/target/conformance/one", "Blob (emulator 3)", "S\ttwo\tpassed\t");
        write(root, "verify/system/target/conformance/two", "Blob (MinIO 2025-01-20)", "S\ttwo\tpassed\t");
        write(root, "verify/system/target/conformance/three", "Mandate (that commit)", "S\ttwo\tpassed\t");
        Suite suite = new Suite("Keys", "About keys.", List.of(new Check("S", "one"), new Check("S", "two")));

        SortedMap<String, TestedStore> stores = TestedStore.read(
                root,
                List.of("stores/sql", "stores/new", "stores/untested", "verify/system"),
                List.of("Blob", "Oracle"));

        assertThat(ConformancePage.of(stores, List.of(suite), "abc")).endsWith("""
                | store | run on | version | tests in | Keys |
                |---|---|---|---|---|
                | Blob | emulator | emulator 3 | `verify/system` | 1 of 2 |
                | Blob on MinIO | real server | 2025-01-20 | `verify/system` | 1 of 2 |
                | Mandate | real server | that commit | `verify/system` | 1 of 2 |
                | My SQL | real server | 8.0.1, 9.7 | `stores/sql` | ✗ |
                | new | real server | not reported | `stores/new` | 1 of 2 |
                | Oracle | never run |  |  |  |

                ## The suites

                | suite | checks | subject |
                |---|---|---|
                | Keys | 2 | About keys. |

                ## Exceptions

                | check | stores | result |
                |---|---|---|
                | one | new | does not apply: no watches |
                | two | My SQL | **failed** |
                """);
    }

    @Test
    void anEmulatorDoesNotPassForTheRealServer(@TempDir Path root) throws IOException {
        write(root, "blob/target/conformance/one", "Blob 3", "S\tone\tpassed\t");
        write(root, "blob/target/conformance/two", "Blob (emulator 3)", "S\ttwo\tpassed\t");

        assertThatThrownBy(() -> TestedStore.read(root, List.of("blob"), List.of()))
                .hasMessageContainingAll("Blob (emulator 3)", "another name");
    }

    private static void write(Path root, String file, String... lines) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.write(path, List.of(lines));
    }
}
