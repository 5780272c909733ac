package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ./dev} in a clone with a few test classes. Scripts that print their arguments replace Maven and Java. */
@Tag("integration")
class DevToolsTest {
    /** Reports that one of two tests has run, and the other was skipped. */
    private static final String MAVEN = """
            mkdir -p verify/simulation/target && echo classes.jar >verify/simulation/target/class-path
            echo "mvn $*"
            while [ $# -gt 1 ]; do
                [ "$1" != -pl ] || module=$2
                shift
            done
            reports=${module:-verify}/target/surefire-reports
            mkdir -p "$reports"
            for test in PlainTest TwiceTest DiskTest EtcdTest HeirTest HourTest; do
                echo '<testsuite name="t" tests="2" errors="0" skipped="1" failures="0">' >"$reports/TEST-a.$test.xml"
            done
            """;

    @TempDir
    Path directory;

    @BeforeEach
    void prepareClone() throws IOException {
        Path clone = Files.createDirectory(directory.resolve("a clone"));
        Files.copy(Path.of("..", "dev"), clone.resolve("dev"), StandardCopyOption.COPY_ATTRIBUTES);
        test("server", "PlainTest", "");
        test("server", "TwiceTest", "");
        test("stores/etcd", "TwiceTest", "");
        test("stores/etcd", "DiskTest", "@Tag(\"integration\")");
        test("stores/etcd", "EtcdTest", "@Tag(\"servers\")");
        test("stores/etcd", "HeirTest", "class Heir extends DiskTest {}");
        test("verify", "HourTest", "@Tag(\"long\")");
        program("mvn", MAVEN);
        program("java", "echo \"java $*\"");
    }

    private void test(String module, String name, String tag) throws IOException {
        Path tests = directory.resolve("a clone").resolve(module).resolve("src/test/java/io/mandate");
        Path place = Files.createDirectories(tests.resolve(module.substring(module.indexOf('/') + 1)));
        Files.writeString(place.resolve(name + ".java"), tag + "\nclass " + name + " {}\n");
    }

    private void program(String name, String script) throws IOException {
        Path programs = Files.createDirectories(directory.resolve("programs"));
        Path program = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + script + "\n");
        assertThat(program.toFile().setExecutable(true, false)).isTrue();
    }

    private ShellScript.Outcome dev(String arguments) throws IOException, InterruptedException {
        return ShellScript.run(
                directory, Map.of("CDPATH", "/"), "PATH=$PWD/programs:$PATH\n'a clone/dev' " + arguments);
    }

    @Test
    void aloneItListsWhatItCanDo() throws Exception {
        ShellScript.Outcome listed = dev("");
        assertThat(listed.exitCode()).isZero();
        assertThat(listed.out()).contains("seed election", "test CLASS", "structure");
    }

    @ParameterizedTest
    @CsvSource({
        "PlainTest, -pl server, ' test', -Dtest=PlainTest",
        "DiskTest, -pl stores/etcd, ' verify', -DskipUnitTests",
        "DiskTest#whole, -pl stores/etcd, ' verify', -Plong",
        "EtcdTest, -pl stores/etcd, ' verify', '-DintegrationExcludedGroups=long '",
        "HeirTest, -pl stores/etcd, ' verify', -DskipUnitTests",
        "HourTest, -pl verify, ' verify', -Plong",
        "io.mandate.etcd.TwiceTest, -pl stores/etcd, ' test', -Dtest=io.mandate.etcd.TwiceTest"
    })
    void aTestRunsInItsModuleAndTier(String test, String module, String phase, String option) throws Exception {
        ShellScript.Outcome outcome = dev("test '" + test + "' -Dkills.seed=7");
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.out()).startsWith("mvn ").contains(module + " ", phase, option, "-Dkills.seed=7");
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void aTestThatDoesNotRunHasNotPassed() throws Exception {
        program("mvn", MAVEN.replace("skipped=\"1\"", "skipped=\"2\""));
        assertThat(dev("test PlainTest").err())
                .contains("no test of PlainTest has run")
                .hasLineCount(1);
        program("mvn", "exit 0");
        ShellScript.Outcome outcome = dev("test PlainTest#misspelled");
        assertThat(outcome.err())
                .contains("no test of PlainTest#misspelled has run")
                .hasLineCount(1);
        assertThat(outcome.exitCode()).isEqualTo(1);
    }

    @Test
    void aSeedIsReplayedOnTheClassesJustBuilt() throws Exception {
        ShellScript.Outcome outcome = dev("seed election 4711 GUARD_REMOVED");
        assertThat(outcome.lines())
                .singleElement()
                .asString()
                .startsWith("java ")
                .endsWith(":classes.jar io.mandate.verify.simulation.Replay election 4711 GUARD_REMOVED");
        assertThat(outcome.exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "paint, there is no command 'paint'",
        "test, name a class",
        "test NoSuchTest, there is no class NoSuchTest",
        "test TwiceTest, several classes TwiceTest",
        "seed, name a run and its seed",
        "seed election 47a, a seed is a whole number",
        "seeds log 1 none, name the first seed and how many",
        "seed weather 1, there are no seeds of 'weather'"
    })
    void aWrongArgumentIsExplainedInOneLine(String arguments, String explanation) throws Exception {
        ShellScript.Outcome outcome = dev(arguments);
        assertThat(outcome.err()).startsWith("dev: ").contains(explanation).hasLineCount(1);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    @Test
    void aFailedBuildStartsNothing() throws Exception {
        program("mvn", "exit 1");
        ShellScript.Outcome outcome = dev("seed election 1");
        assertThat(outcome.err()).isEqualTo("dev: the build failed, see above\n");
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.exitCode()).isEqualTo(1);
    }
}
