package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.postgres.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the release's manual and examples show works with today's jars: see verify/compat/released/README.md. */
class ReleasedTest {
    private static final String PROMISE = "keep this working, or edit it in the commit that adds the upgrade step";

    private static final List<String> EXAMPLES =
            List.of("crdt", "embedded", "modular", "outbox", "own-guard", "partitioned", "spring-boot", "tenants");

    private static final List<String> SCRIPTS = List.of(
            Released.FOLDER + "/docs/start/two-processes.md",
            Released.FOLDER + "/docs/start/spring-job.md",
            "verify/compat/released/runs/snippets.md",
            "verify/compat/released/runs/examples.md");

    private static final Pattern ARTIFACT = Pattern.compile("(?<=<artifactId>|io\\.mandate:)mandate-[\\w-]+");

    @Test
    void everySnippetCompiles() throws IOException {
        assertThat(Released.PAGES.stream().flatMap(page -> page.blocks("java"::equals)))
                .isNotEmpty();
        assertThat(Snippets.faultsOf(Released.PAGES)).as(PROMISE).isEmpty();
    }

    @Test
    void everyCommandFlagPropertyMetricAndAddressExists() throws Exception {
        List<List<String>> faults = List.of(
                CommandsTest.wrongCalls(Released.PAGES),
                CommandsTest.unknownFlags(Released.PAGES),
                NamesTest.unknownNames(Released.PAGES),
                AddressesTest.refused(Released.PAGES.stream().flatMap(Page::code)));

        assertThat(faults.stream().flatMap(List::stream)).as(PROMISE).isEmpty();
    }

    @Test
    void everyArtifactIsPublished() {
        String bom = Project.read("common/bom/pom.xml");

        assertThat(Released.PAGES.stream().flatMap(Page::code).flatMap(code -> code.find(ARTIFACT)))
                .as(PROMISE)
                .isNotEmpty()
                .allMatch(artifact -> bom.contains("<artifactId>" + artifact.text() + "<"));
    }

    @Tag("integration")
    @ParameterizedTest
    @FieldSource("EXAMPLES")
    void anExampleCompiles(String example, @TempDir Path classes) {
        assertThat(Released.compile(example, classes)).as(PROMISE).isEmpty();
    }

    /** Only the profile {@code long} resolves these frameworks. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"micronaut", "quarkus"})
    void anExampleOfAnotherFrameworkCompiles(String example, @TempDir Path classes) {
        anExampleCompiles(example, classes);
    }

    /** The scripts run side by side, because they mostly wait for leases and slots. */
    @Tag("slow")
    @TestFactory
    Stream<DynamicTest> theSnippetsExamplesAndOtherTutorialsRun(@TempDir Path home) throws Exception {
        Path examples = home.resolve("classes");
        for (String example : EXAMPLES) {
            anExampleCompiles(example, examples.resolve(example));
        }
        Map<String, Future<String>> runs = new LinkedHashMap<>();
        try (EmbeddedPostgres postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "off"));
                ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<String, String> variables =
                    Map.of("EXAMPLES", examples.toString(), "DATABASE", postgres.getJdbcUrl("postgres", "postgres"));
            for (String script : SCRIPTS) {
                runs.put(script, readers.submit(() -> ReleasedScript.run(script, home, variables)));
            }
        }
        return runs.entrySet().stream()
                .map(run -> DynamicTest.dynamicTest(
                        run.getKey(), () -> System.out.println(run.getValue().get())));
    }

    /** This tutorial runs alone, because it starts three nodes. */
    @Tag("slow")
    @Test
    void theTutorialOfThreeNodesRuns(@TempDir Path home) throws IOException {
        assertThat(ReleasedScript.run(Released.FOLDER + "/docs/start/three-nodes.md", home, Map.of()))
                .containsSubsequence("hello", "leading with token", "hello again");
    }
}
