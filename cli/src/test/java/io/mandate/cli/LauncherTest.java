package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mandate.cli.environment.CallerJvmOptions;
import io.mandate.cli.exit.ExitCode;
import io.mandate.fixtures.ExternalTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How the launchers of a distribution and of a clone start the JVM. A script replaces the JVM, and prints its
 * arguments, one per line, and some variables.
 */
@Tag("integration")
class LauncherTest {
    private static final Path LAUNCHER = Path.of("src", "main", "dist", "mandate");

    private static final String JAVA = """
            #!/bin/sh
            for argument in "$@"; do
                case $argument in
                -XX:AOTCacheOutput=*) echo classes >"${argument#*=}" ;;
                esac
                printf '<%s>\\n' "$argument"
            done
            printf 'LC_ALL=%s version=%s ' "${LC_ALL-}" "${version-}"
            printf 'home=%s java=%s lib=%s\\n' "${home-}" "${java-}" "${lib-}"
            """;

    @TempDir
    Path directory;

    private Map<String, String> environment;

    @BeforeEach
    void unpack() throws IOException {
        // A script that /bin/sh runs by its real path sees its real path.
        directory = directory.toRealPath();
        Path lib = Files.createDirectories(directory.resolve("dist").resolve("lib"));
        Files.copy(LAUNCHER, directory.resolve("dist").resolve("mandate"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(lib.resolve("mandate-cli-1.jar"), "classes");
        Files.writeString(lib.resolve("other-2.jar"), "others");
        Files.writeString(lib.resolveSibling("find-java.sh"), findJava());
        jdk("jdk", "25.0.1");
        environment = Map.of("JAVA_HOME", directory.resolve("jdk").toString());
    }

    /** The search for a Java, which looks into the test's directory {@code jvm} and not into that of the machine. */
    private String findJava() throws IOException {
        return Files.readString(LAUNCHER.resolveSibling("find-java.sh"))
                .replace("/usr/lib/jvm/", "'" + directory.resolve("jvm") + "'/");
    }

    private Path cloneAt(String place) throws IOException {
        Path clone = directory.resolve(place);
        Path scripts = Files.createDirectories(clone.resolve("cli/src/main/dist"));
        Files.writeString(scripts.resolve("find-java.sh"), findJava());
        Files.copy(Path.of("..", "mandate"), clone.resolve("mandate"), StandardCopyOption.COPY_ATTRIBUTES);
        return clone;
    }

    private void jdk(String name, String version) throws IOException {
        Path bin = Files.createDirectories(directory.resolve(name).resolve("bin"));
        Path java = Files.writeString(bin.resolve("java"), JAVA);
        assertThat(java.toFile().setExecutable(true, false)).isTrue();
        Files.createSymbolicLink(bin.resolve("javac"), java.getFileName());
        Files.writeString(
                directory.resolve(name).resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
    }

    private ShellScript.Outcome run(String script, String... arguments) throws IOException, InterruptedException {
        return ShellScript.run(directory, environment, script, arguments);
    }

    private static void assertRefused(ShellScript.Outcome outcome, String... explanation) {
        assertThat(outcome.err()).startsWith("mandate: ").hasLineCount(1).contains(explanation);
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(outcome.out()).isEmpty();
    }

    static Stream<String> shells() {
        // /bin/sh is one of these.
        return Stream.of("/bin/dash", "/bin/bash", "/bin/ksh", "/usr/bin/yash", "/bin/busybox sh")
                .filter(shell -> Files.isExecutable(Path.of(shell.split(" ", -1)[0])));
    }

    @ParameterizedTest
    @MethodSource("shells")
    void startsThroughSymbolicLinksFromAnywhere(String shell) throws Exception {
        ShellScript.Outcome outcome = run("""
                mkdir -p bin other/deep
                ln -s "$PWD/dist/mandate" bin/absolute
                ln -s ../dist/mandate bin/relative
                ln -s relative bin/twice
                ln -s ../../bin other/deep/directory
                ln -s dist whole
                cd other
                for link in ../bin/absolute ../bin/relative ../bin/twice deep/directory/relative \\
                        ../whole/mandate ../dist/mandate; do
                    $1 "$link" status
                done
                cd ../dist
                $1 mandate status
                cd lib
                PATH=$PATH:../../bin CDPATH=/ relative status
                """, shell);
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.lines()).filteredOn(line -> line.endsWith("/lib/*>")).hasSize(8);
        assertThat(outcome.lines())
                .filteredOn(line -> line.endsWith("/lib/*>"))
                .containsOnly("<" + directory.resolve("dist") + "/lib/*>");
    }

    /**
     * Otherwise the JVM would open files of its own there, and the command of 'mandate run' would read and write them.
     */
    @ParameterizedTest
    @MethodSource("shells")
    void whatTheCallerClosedIsOpenOnNothing(String shell) throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")));
        Files.writeString(directory.resolve("jdk/bin/java"), """
                #!/bin/sh
                input=$(readlink /proc/$$/fd/0)
                output=$(readlink /proc/$$/fd/1)
                printf '%s\\n' "$input" "$output" >"$DESCRIPTORS"
                """);
        ShellScript.Outcome outcome = run("""
                export DESCRIPTORS="$PWD/descriptors"
                $1 dist/mandate status <&- >&- 2>&-
                cat descriptors
                echo given | $1 dist/mandate status >kept
                cat descriptors
                """, shell);
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.lines()).hasSize(4).startsWith("/dev/null", "/dev/null");
        assertThat(outcome.lines().get(2)).startsWith("pipe:");
        assertThat(outcome.lines().get(3)).endsWith("/kept");
    }

    @ParameterizedTest
    @MethodSource("shells")
    void aPathMayHaveSpacesAndQuotesAndLettersOfEveryAlphabet(String shell) throws Exception {
        ShellScript.Outcome outcome = run("""
                place="it's a \\"blank\\" \\$place *and* \\\\n Müller"
                mkdir "$place"
                mv dist jdk "$place"
                JAVA_HOME=$PWD/$place/jdk
                export JAVA_HOME
                $1 "$place/dist/mandate" prepare
                echo "--- prepared"
                $1 "$place/dist/mandate" demo
                mv "$place" moved
                """, shell);
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.exitCode()).isZero();
        String lib = directory + "/it's a \"blank\" $place *and* \\n Müller/dist/lib/";
        List<String> started = outcome.lines()
                .subList(
                        outcome.lines().indexOf("--- prepared") + 1,
                        outcome.lines().size());
        assertThat(started.subList(0, 3))
                .containsExactly(
                        "<--enable-native-access=ALL-UNNAMED>",
                        "<--sun-misc-unsafe-memory-access=allow>",
                        started.get(2))
                .last()
                .asString()
                .startsWith("<-XX:AOTCache=" + lib + "nodes-")
                .endsWith(".aot>");
        assertThat(started).containsSequence("<-cp>", "<" + lib + "*>", "<io.mandate.cli.Main>", "<demo>");
        // Options for JVMs started by this one: the same, one per line.
        assertThat(outcome.out().substring(outcome.out().indexOf("--- prepared")))
                .contains("<-Dmandate.sharedJvmOptions=--enable-native-access=ALL-UNNAMED\n"
                        + "--sun-misc-unsafe-memory-access=allow\n"
                        + started.get(2).substring(1, started.get(2).length() - 1) + "\n-Xlog:aot*=off\n");
    }

    @ParameterizedTest
    @MethodSource("shells")
    void argumentsArriveAsTheyAre(String shell) throws Exception {
        ShellScript.Outcome outcome = run("$1 dist/mandate run '' 'a  b' '*' @x -- '$HOME' '`id`' '\\n' Müller", shell);
        assertThat(outcome.lines()
                        .subList(
                                outcome.lines().indexOf("<io.mandate.cli.Main>") + 1,
                                outcome.lines().size() - 1))
                .containsExactly(
                        "<run>", "<>", "<a  b>", "<*>", "<@x>", "<-->", "<$HOME>", "<`id`>", "<\\n>", "<Müller>");
    }

    @ParameterizedTest
    @MethodSource("shells")
    void optionsForTheJvmAreWordsAndNoPatterns(String shell) throws Exception {
        ShellScript.Outcome outcome = run("MANDATE_JAVA_OPTS='-Xmx1g   -Da=/bin/*  ' $1 dist/mandate status", shell);
        assertThat(outcome.lines())
                .containsSequence("<-Xmx1g>", "<-Da=/bin/*>", "<-cp>")
                .doesNotContain("<>");
    }

    /** The JVM refuses to start with two collectors. */
    @ParameterizedTest
    @MethodSource("shells")
    void aNodeHasASmallHeapUnlessTheCallerGivesItAnotherOneOrACollector(String shell) throws Exception {
        ShellScript.Outcome outcome = run("""
                $1 dist/mandate server
                MANDATE_JAVA_OPTS=-Xmx4g $1 dist/mandate server
                MANDATE_JAVA_OPTS=-Xms4g $1 dist/mandate server
                MANDATE_JAVA_OPTS='-Da=b -XX:+UseZGC -Dc=d' $1 dist/mandate server
                JDK_JAVA_OPTIONS=-XX:+UseParallelGC $1 dist/mandate server
                JAVA_TOOL_OPTIONS=-XX:+UseG1GC $1 dist/mandate server
                JAVA_TOOL_OPTIONS=-XX:+UseG1GC $1 dist/mandate status
                """, shell);
        assertThat(outcome.lines())
                .filteredOn(line -> line.matches("<-XX:.*(GC|HeapSizeLimit=.*|MaxRAM=.*)>"))
                .containsExactly(
                        "<-XX:+UseG1GC>",
                        "<-XX:ErgoHeapSizeLimit=1g>",
                        "<-XX:+UseG1GC>",
                        "<-XX:+UseG1GC>",
                        "<-XX:+UseZGC>");
        assertThat(run("MANDATE_JAVA_OPTS=-XX:+DisableExplicitGC $1 dist/mandate server", shell)
                        .lines())
                .contains("<-XX:+UseG1GC>", "<-XX:ErgoHeapSizeLimit=1g>");
    }

    @ParameterizedTest
    @MethodSource("shells")
    void ofTheJvmOptionsOfItsCommandRunTakesOnlySystemProperties(String shell) throws Exception {
        Files.writeString(directory.resolve("jdk/bin/java"), "#!/bin/sh\nenv | grep JAVA_.*OPTIONS\n");
        String options = "-Xmx8g -javaagent:\"/a -Db\" -Dstore=\"/c d\" -Dcom.sun.management.jmxremote.port=1 -De=*"
                + " -Dmandate.of-the-command=1";

        ShellScript.Outcome outcome =
                run("JAVA_TOOL_OPTIONS=$2 _JAVA_OPTIONS=-Xms8g $1 dist/mandate run", shell, options);

        assertThat(outcome.lines())
                .containsExactlyInAnyOrder(
                        "JAVA_TOOL_OPTIONS=-Dstore=\"/c d\" -De=*",
                        "mandate_caller_JAVA_TOOL_OPTIONS=" + options,
                        "mandate_caller__JAVA_OPTIONS=-Xms8g");
        Map<String, String> ofCommand = new HashMap<>();
        outcome.lines().forEach(line -> ofCommand.put(line.split("=", 2)[0], line.split("=", 2)[1]));
        CallerJvmOptions.restore(ofCommand);
        assertThat(ofCommand).isEqualTo(Map.of("JAVA_TOOL_OPTIONS", options, "_JAVA_OPTIONS", "-Xms8g"));
    }

    @ParameterizedTest
    @MethodSource("shells")
    void onlyASmallHeapAndCommandsHaveTheSerialCollector(String shell) throws Exception {
        ShellScript.Outcome outcome = run("""
                MANDATE_JAVA_OPTS=-Xmx160m $1 dist/mandate server
                MANDATE_JAVA_OPTS=-Xmx65536K $1 dist/mandate server
                JAVA_TOOL_OPTIONS=-Xmx4g MANDATE_JAVA_OPTS=-XX:MaxHeapSize=67108864 $1 dist/mandate server
                MANDATE_JAVA_OPTS=-Xmx4g $1 dist/mandate snapshot status
                MANDATE_JAVA_OPTS='-Xmx64m -Xmx161m' $1 dist/mandate server
                """, shell);
        assertThat(outcome.lines())
                .filteredOn(line -> line.matches("<-XX:.Use.*GC>"))
                .map(line -> line.contains("Serial"))
                .containsExactly(true, true, true, true, false);
        assertThat(outcome.lines())
                .as("room for the pools of buffers, beside each small heap of a node")
                .filteredOn("<-XX:MaxDirectMemorySize=256m>"::equals)
                .hasSize(3);
    }

    @ParameterizedTest
    @MethodSource("shells")
    void aPackagesJvmOptionsRankBelowThoseOfTheUser(String shell) throws Exception {
        ShellScript.Outcome outcome = run("""
                export MANDATE_DEFAULT_JAVA_OPTS='-Dtried.a=1 -Dtried.b=1 -Dtried.c=1'
                JAVA_TOOL_OPTIONS=-Dtried.a=2 MANDATE_JAVA_OPTS=-Dtried.b=2 $1 dist/mandate server
                """, shell);
        assertThat(outcome.lines())
                .filteredOn(line -> line.startsWith("<-Dtried"))
                .containsExactly("<-Dtried.c=1>", "<-Dtried.b=2>");
    }

    @ParameterizedTest
    @MethodSource("shells")
    void theJvmReadsUtf8AndIsToldTheCallersLocale(String shell) throws Exception {
        ShellScript.Outcome outcome = run("""
                $1 dist/mandate status
                LC_ALL='' $1 dist/mandate status
                LC_ALL=C $1 dist/mandate status
                LC_ALL=xx_YY.ISO-8859-1 $1 dist/mandate status
                LANG=xx_YY.ISO-8859-1 $1 dist/mandate status
                """, shell);
        assertThat(outcome.lines())
                .filteredOn(line -> line.startsWith("<-Dmandate.callerLcAll"))
                .containsExactly(
                        "<-Dmandate.callerLcAll=>",
                        "<-Dmandate.callerLcAll==>",
                        "<-Dmandate.callerLcAll==C>",
                        "<-Dmandate.callerLcAll==xx_YY.ISO-8859-1>",
                        "<-Dmandate.callerLcAll=>");
        assertThat(outcome.lines())
                .filteredOn(line -> line.startsWith("LC_ALL="))
                .hasSize(5)
                .allMatch(line -> line.startsWith("LC_ALL=C.UTF-8 "));
    }

    @Test
    void aCacheServesOnlyItsKindOfProcessItsJvmAndItsBuild() throws Exception {
        jdk("updated", "25.0.2");
        ShellScript.Outcome outcome = run("""
                dist/mandate rehearse host:1
                dist/mandate get
                dist/mandate server
                JAVA_HOME=$PWD/updated dist/mandate put
                MANDATE_JAVA_OPTS=-Xshare:off dist/mandate del
                printf CLASSES >dist/lib/mandate-cli-1.jar
                dist/mandate cas
                """);
        assertThat(outcome.lines())
                .filteredOn(line -> line.matches("<(-XX:AOTCache=.*/commands-.*|[a-z]+)>"))
                .map(line -> line.split("=", 2)[0])
                .containsExactly("<-XX:AOTCache", "<get>", "<server>", "<put>", "<del>", "<cas>");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Xmx14m",
                "-Xmn256m",
                "-XX:NewSize=64m",
                "-XX:NewRatio=1",
                "@options",
                "-XX:VMOptionsFile=options"
            })
    void aNodeWhoseOptionsMayConflictWithTheCacheGetsNone(String option) throws Exception {
        ShellScript.Outcome outcome = run("""
                dist/mandate prepare
                MANDATE_JAVA_OPTS=$1 dist/mandate server
                """, option);
        assertThat(outcome.lines()).contains("<" + option + ">").noneMatch(line -> line.startsWith("<-XX:AOTCache="));
    }

    /** The JVM would not start, because the cache's objects must fit into the old generation of the initial heap. */
    @ParameterizedTest
    @MethodSource("shells")
    void aNodeWithATinyInitialHeapGetsNoCache(String shell) throws Exception {
        ShellScript.Outcome outcome = run("""
                $1 dist/mandate prepare
                for heap in -Xms8m -Xms15M -Xms8192k -XX:InitialHeapSize=12582912 -Xms16m -Xms1g '-Xms8m -Xms64m'; do
                    printf '%s ' "$heap"
                    MANDATE_JAVA_OPTS="$heap -Xmx128m" $1 dist/mandate server | grep -c '^<-XX:AOTCache=' || true
                done
                """, shell);
        assertThat(outcome.lines())
                .containsExactly(
                        "-Xms8m 0",
                        "-Xms15M 0",
                        "-Xms8192k 0",
                        "-XX:InitialHeapSize=12582912 0",
                        "-Xms16m 1",
                        "-Xms1g 1",
                        "-Xms8m -Xms64m 1");
    }

    /** With the real JVM, and the distribution that the build has prepared. */
    @ParameterizedTest
    @ValueSource(strings = {"get", "server"})
    void theJvmTakesItsClassesFromTheCache(String command) throws Exception {
        environment = Map.of("JAVA_HOME", System.getProperty("java.home"), "MANDATE_JAVA_OPTS", "-verbose:class");
        ShellScript.Outcome outcome = run(
                "\"$1\"/mandate-*/mandate-*/mandate $2 --version",
                Path.of("target").toAbsolutePath().toString(),
                command);
        assertThat(outcome.lines())
                .filteredOn(line -> line.contains(" io.mandate.cli.Main source:"))
                .singleElement()
                .asString()
                .contains("shared objects file");
    }

    @Test
    void variablesOfTheCallerStayAsTheyAre() throws Exception {
        ShellScript.Outcome outcome = run("export version=1 home=2 java=3 lib=4\ndist/mandate server --name n1");
        assertThat(outcome.lines()).endsWith("LC_ALL=C.UTF-8 version=1 home=2 java=3 lib=4");
    }

    @ParameterizedTest
    @MethodSource("shells")
    void theFirstJavaThatIsNewEnoughStartsOnceAndJavaHomeStays(String shell) throws Exception {
        jdk("old", "17.0.15");
        jdk("jvm/java-17", "17.0.15");
        for (String name : List.of("own", "path", "jvm/java-26")) {
            jdk(name, "26-ea");
        }
        ShellScript.Outcome outcome = run("""
                for java in */bin/java jvm/*/bin/java; do
                    printf '#!/bin/sh\\necho %s "${JAVA_HOME##*/}"\\n' "${java%/bin/java}" >"$java"
                done
                mkdir links
                ln -s ../path/bin/java links/java
                PATH=$PWD/links:$PATH
                JAVA_HOME_FOR_MANDATE=$PWD/own $1 dist/mandate run
                $1 dist/mandate run
                JAVA_HOME=$PWD/old $1 dist/mandate run
                JAVA_HOME=$PWD/none $1 dist/mandate run
                JAVA_HOME=$PWD/old PATH=$PWD/old/bin:$PATH $1 dist/mandate run
                """, shell);
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.lines()).containsExactly("own jdk", "jdk jdk", "path old", "path none", "jvm/java-26 old");
    }

    @Test
    void aMissingJavaIsNamedInOneLine() throws Exception {
        jdk("old", "17.0.15");
        jdk("jvm/java-8", "1.8.0_402");
        String needed = "Java 25 or newer is needed";
        assertRefused(
                run("JAVA_HOME=$PWD/old PATH=$PWD/old/bin:$PATH dist/mandate status"),
                needed,
                "/old/bin/java is Java 17",
                "set JAVA_HOME_FOR_MANDATE");
        assertRefused(run("unset JAVA_HOME\nPATH=$PWD/none dist/mandate status"), needed, "no java on the PATH");
    }

    @Test
    void noOtherJavaReplacesTheOneThatWasNamedForMandate() throws Exception {
        jdk("old", "1.8.0_402");
        assertRefused(run("JAVA_HOME_FOR_MANDATE=$PWD/old dist/mandate status"), "/old/bin/java is Java 8", "unset it");
        assertRefused(run("JAVA_HOME_FOR_MANDATE=$PWD/none dist/mandate status"), "no program", "/none/bin/java");
    }

    @Test
    void theShimOfAVersionManagerIsAskedForItsVersion() throws Exception {
        String start = """
                unset JAVA_HOME
                mkdir -p shims
                cat >shims/java <<SHIM
                #!/bin/sh
                [ "\\$2" = -version ] || exec echo started
                printf '    java.%s\\n' 'home = $PWD/jdk' 'version = $1' 'version.date = 2026-01-20' >&2
                SHIM
                chmod +x shims/java
                PATH=$PWD/shims:$PATH dist/mandate status
                """;
        assertThat(run(start, "25.0.1").lines()).containsExactly("started");
        assertRefused(run(start, "21.0.9"), "/shims/java is Java 21");
        assertRefused(run(start, ""), "/shims/java does not tell its version");
    }

    @Test
    void aPlaceThatWillNotDoIsNamed() throws Exception {
        assertRefused(
                run("mkdir bin\ncp dist/mandate bin\nbin/mandate status"),
                "no classes in",
                "/bin/lib",
                "symbolic link");
        assertRefused(run("cp -r dist a:b\na:b/mandate status"), "/a:b/lib", "colon");
    }

    @Test
    @Tag("servers")
    void prepareInAPlaceThatCannotBeWrittenSaysSo() throws Exception {
        boolean asRoot = run("id -u").out().strip().equals("0");
        // Root can write everywhere.
        String asAnybody = asRoot ? ExternalTool.SETPRIV.path() + " --reuid 65534 --clear-groups " : "";
        assertRefused(
                run("chmod 755 . \nchmod 555 dist/lib\n" + asAnybody + "dist/mandate prepare"),
                "/dist/lib cannot be written",
                "mandate prepare");
    }

    @Test
    void prepareThatFailsLeavesNothing() throws Exception {
        Files.writeString(directory.resolve("jdk").resolve("bin").resolve("java"), "#!/bin/sh\nexit 3\n");
        ShellScript.Outcome failed = run("dist/mandate prepare || code=$?\nls dist/lib\nexit $code");
        assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(failed.lines()).containsExactly("mandate-cli-1.jar", "other-2.jar");
        Files.writeString(directory.resolve("jdk").resolve("bin").resolve("java"), "#!/bin/sh\n");
        assertRefused(run("dist/mandate prepare"), "could not be written");
    }

    @ParameterizedTest
    @ValueSource(strings = {"clone", "a clone's place"})
    void aCloneIsBuiltOnFirstUseAndAfterAChange(String place) throws Exception {
        Path clone = cloneAt(place);
        for (String module : List.of("common", "library", "server", "cli")) {
            Files.createDirectories(clone.resolve(module).resolve("src").resolve("main"));
        }
        Files.writeString(clone.resolve("pom.xml"), "");
        ShellScript.Outcome outcome = run("""
                mkdir tools links
                cat >tools/mvn <<'MVN'
                #!/bin/sh
                echo "mvn in $PWD" >&2
                echo "[INFO] Building Mandate :: command line 0.1.0-SNAPSHOT     [7/9]"
                mkdir -p cli/target/launcher/mandate-1/mandate-1
                cp "${0%/*}/launched" cli/target/launcher/mandate-1/mandate-1/mandate
                MVN
                cat >tools/launched <<'LAUNCHED'
                #!/bin/sh
                printf '<%s>' "$@"
                echo
                LAUNCHED
                chmod +x tools/*
                PATH=$PWD/tools:$PATH
                ln -s "../$1/mandate" links/mandate
                links/mandate status 'a b'
                (cd "$1" && ./mandate second)
                touch -d '+1 minute' "$1/server/src/main/Changed.java"
                links/mandate third
                """, place);
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.lines()).containsExactly("<status><a b>", "<second>", "<third>");
        assertThat(outcome.err().lines().filter(line -> line.equals("mvn in " + clone)))
                .hasSize(2);
        assertThat(outcome.err()).contains("[7/9] command line\n").doesNotContain("[INFO]");
    }

    @Test
    void aCloneIsBuiltOnlyByAJdkThatIsNewEnough() throws Exception {
        cloneAt("clone");
        jdk("old", "17.0.15");
        jdk("jvm/jre", "25.0.1");
        Files.delete(directory.resolve("jvm/jre/bin/javac"));
        String start = """
                mkdir -p tools
                printf '#!/bin/sh\\necho "built by $JAVA_HOME"\\nexit 7\\n' >tools/mvn
                chmod +x tools/mvn
                JAVA_HOME=$PWD/old PATH=$PWD/tools:$PWD/old/bin:$PATH clone/mandate status
                """;
        assertRefused(run(start), "a JDK of Java 25 or newer is needed", "/old/bin/java is Java 17");
        jdk("jvm/new", "25.0.1");
        assertThat(run(start).err()).contains("built by " + directory.resolve("jvm/new") + "\n");
    }

    @Test
    void aBuildThatFailsStartsNothing() throws Exception {
        cloneAt("clone");
        ShellScript.Outcome outcome = run("""
                mkdir -p tools clone/cli/target/launcher/mandate-1/mandate-1
                cp jdk/bin/java clone/cli/target/launcher/mandate-1/mandate-1/mandate
                printf '#!/bin/sh\\nexit 7\\n' >tools/mvn
                chmod +x tools/mvn
                PATH=$PWD/tools:$PATH clone/mandate status
                """);
        assertThat(outcome.exitCode()).isEqualTo(7);
        assertThat(outcome.out()).isEmpty();
    }
}
