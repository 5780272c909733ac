package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Terminal;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.fixtures.ExternalTool;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The command as the launcher starts it, in a bare environment: without a UTF-8 locale, a writable place or addresses
 * that resolve.
 */
@Tag("integration")
@Timeout(240)
class LaunchedCommandTest {
    @TempDir
    private static Path directory;

    private static OneNode node;
    private static String endpoint;
    private static ManagedChannel channel;

    @BeforeAll
    static void start() throws Exception {
        node = OneNode.start(directory);
        endpoint = node.endpoint();
        channel = NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
        Path lib = Files.createDirectories(directory.resolve("dist").resolve("lib"));
        for (String script : List.of("mandate", "find-java.sh")) {
            Files.copy(Path.of("src", "main", "dist", script), lib.resolveSibling(script));
        }
        try (OutputStream file = Files.newOutputStream(lib.resolve("mandate-classes.jar"))) {
            new JarOutputStream(file, classesUnderTest()).close();
        }
    }

    /** A manifest that refers to the classes of this JVM. */
    private static Manifest classesUnderTest() {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        return manifest;
    }

    @AfterAll
    static void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        node.close();
    }

    /**
     * Runs a script.
     *
     * @param script may use {@code $mandate} to start the launcher, and {@code $store} and {@code $endpoints} for the
     *     node
     */
    private static ShellScript.Outcome run(Map<String, String> environment, String script)
            throws IOException, InterruptedException {
        return ShellScript.run(
                directory,
                environment,
                "mandate='sh dist/mandate'\nstore='--timeout 30s --store http://" + endpoint
                        + "'\nendpoints='--timeout 30s --endpoints " + endpoint
                        + "'\nexport JAVA_HOME_FOR_MANDATE=\"$1\"\n" + script,
                System.getProperty("java.home"));
    }

    private static List<String> keys(String prefix) {
        return KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(ByteString.copyFromUtf8(prefix + "\uffff"))
                        .build())
                .getKvsList()
                .stream()
                .map(KeyValue::getKey)
                .map(ByteString::toStringUtf8)
                .toList();
    }

    @Test
    @Tag("servers")
    void variablesThatNoShellTakesReachTheCommandAndNamesAddNoFieldToTheLog() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), """
                env spring.profiles.active='a b=ü' 1st= OPTIND=7 \\
                    $mandate run $store --election variables --candidate 'a token=999' --user u:pw -- env
                """);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(outcome.lines())
                .contains("spring.profiles.active=a b=ü", "1st=", "OPTIND=7")
                .noneMatch(line -> line.startsWith("mandate_"));
        assertThat(outcome.err())
                .contains("term-began election=variables candidate=\"a token=999\" token=")
                .contains("--user and --password do not reach the command");
    }

    @Test
    @Tag("servers")
    void aFilterGetsVariablesThatNoShellTakes() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), """
                $mandate lock filter $store -- env price.factor=3 $mandate guard update price -- printenv price.factor
                cat price
                """);
        assertThat(outcome.lines()).as(outcome.err()).endsWith("3");
    }

    @Test
    @Tag("servers")
    void aCommandReadsProcessSubstitutionAndHasNoSignalBlocked() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), """
                bash -c "$mandate lock pipes $store -- grep -h -e rows -e SigBlk <(echo rows) /proc/self/status"
                """);
        assertThat(outcome.lines()).as(outcome.err()).containsExactly("rows", "SigBlk:\t0000000000000000");
    }

    @ParameterizedTest
    @CsvSource({"'', 0, ended", "--leave-running, 0, lives", "--leave-running, 1, ended"})
    @Tag("servers")
    void aDaemonOutlivesALockOnlyIfAskedAndIsNamedOtherwise(String flag, int exitCode, String fate) throws Exception {
        ShellScript.Outcome outcome = run(Map.of("flag", flag, "code", "" + exitCode), """
                $mandate lock restart $store $flag -- \\
                    sh -c 'setsid sleep 600 >&- 2>&- & echo $! >daemon; exit $code' || true
                cat daemon
                if grep -qs '^State:.[^Z]' /proc/$(cat daemon)/status; then echo lives; else echo ended; fi
                kill $(cat daemon)
                """);
        assertThat(outcome.lines()).as(outcome.err()).endsWith(fate);
        assertThat(outcome.err()
                        .contains("ending-process-left-behind pid="
                                + outcome.lines().get(0)))
                .isEqualTo(fate.equals("ended"));
    }

    @Test
    @Tag("servers")
    void aCacheThatTheJvmRejectsIsNamedOnlyOnATerminal() throws Exception {
        ShellScript.Outcome outcome = run(Map.of("TERM", "xterm"), """
                stale=-Dmandate.sharedJvmOptions=-XX:AOTCache=/opt/stale.aot
                MANDATE_JAVA_OPTS=$stale $mandate --version
                MANDATE_JAVA_OPTS="$stale -Dmandate.terminal.error=true" $mandate --version
                """);
        assertThat(outcome.err()).containsOnlyOnce("stale.aot: run 'mandate prepare'");
    }

    @Test
    void aSettingThatTheShellDropsIsRefusedInTheFormatOfTheLog() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), """
                env 'ETCD_TRUSTED_CA_FILE =x' 'a.b=c
                 ETCD_NAME=a value' $mandate server --log-format json --groups 0
                """);
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(outcome.err())
                .startsWith("{\"level\":\"fatal\"")
                .contains("2 settings", "ETCD_TRUSTED_CA_FILE", "a space in its name");
    }

    @Test
    @Tag("servers")
    void namesOutsideAsciiAreKeptApartAndPrintedAsTheyWereGiven() throws Exception {
        ShellScript.Outcome outcome = run(Map.of("LC_ALL", "C"), """
                $mandate put names/müller 'größe ℵ 🗝' $endpoints
                $mandate put names/möller b $endpoints
                $mandate get names/müller $endpoints --value-only
                """);
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.lines()).hasSize(3).endsWith("größe ℵ 🗝");
        assertThat(keys("names/")).containsExactly("names/möller", "names/müller");
    }

    @Test
    @Tag("servers")
    void outputThatCannotBeWrittenIsNoSuccess() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), """
                $mandate put written v $endpoints >&-
                $mandate get written $endpoints | true
                $mandate get written $endpoints >/dev/full
                """);
        assertThat(outcome.err()).isEqualTo("mandate: the output could not be written: No space left on device\n");
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    @Tag("servers")
    void leaderStopsWatchingWhenNobodyReads() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), """
                mkfifo leaders
                $mandate leader unread $store --watch >leaders &
                head -n 1 leaders
                $mandate run --election unread $store -- sh -c "while kill -0 $!; do sleep 0.1; done" 2>/dev/null
                wait $!
                """);
        assertThat(outcome.out()).isEqualTo("nobody\n");
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    @Tag("servers")
    void aCommandReadsNothingWhereTheCallerClosedItsInput() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), "$mandate run --election closed $store -- cat <&-");
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void aHostThatDoesNotResolveIsOneLine() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), "$mandate get k --timeout 2s --endpoints nohost.invalid:2379");
        assertThat(outcome.err().lines()).singleElement().asString().contains("nohost.invalid");
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void anArgumentThatIsNotUtf8IsRefused() throws Exception {
        ShellScript.Outcome outcome =
                run(Map.of("LC_ALL", "POSIX"), "$mandate put \"refused/$(printf 'm\\374ller')\" a $endpoints");
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(outcome.err()).startsWith("mandate: argument 2 'refused/m").contains("ller' cannot be decoded");
        assertThat(keys("refused/")).isEmpty();
    }

    @Test
    void theCommandOfRunGetsItsArgumentsAndTheCallersEnvironmentByteForByte() throws Exception {
        ShellScript.Outcome outcome = run(Map.of("LANG", "xx_YY.ISO-8859-1", "JAVA_HOME", "/older"), """
                FOREIGN=$(printf 'gr\\374n')
                export FOREIGN
                env | sort >before
                printf word >file
                set -- 'ü  ℵ' '' @file -- --once '$HOME' '*'
                printf '<%s>' "$@" >given
                $mandate run $store --election wächter -- sh -c 'env | sort >after; printf "<%s>" "$@" >received' - "$@"
                cmp given received
                # Shells set these for themselves.
                grep -av -e '^PWD=' -e '^OLDPWD=' -e '^SHLVL=' -e '^_=' before >expected
                grep -av -e '^PWD=' -e '^OLDPWD=' -e '^SHLVL=' -e '^_=' after | grep -av '^MANDATE_[CERST]' >actual
                cmp expected actual
                grep -a '^MANDATE_ELECTION=' after
                """);
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.lines()).containsExactly("MANDATE_ELECTION=wächter");
    }

    /** What a terminal gets from these commands. */
    private static String atTerminal(String commands) throws IOException, InterruptedException {
        ExternalTool.ZSH.path();
        return run(Map.of("TERM", "xterm", "COMMANDS", commands), """
                export mandate endpoints
                zsh -fc 'zmodload zsh/zpty; zpty shell sh -c ${(q)COMMANDS}; zpty -r shell' || true
                """).out();
    }

    @Test
    @Tag("servers")
    void onlyATerminalGetsColourAndProgress() throws Exception {
        assertThat(atTerminal("$mandate snapshot save saved $endpoints"))
                .containsSubsequence("saving [####################] 100%", Terminal.CLEAR_LINE + "\u001b[1mSAVED");
        assertThat(atTerminal("$mandate snapshot restore saved --data-dir restored"))
                .containsSubsequence(
                        "checking [", "restoring [", Terminal.CLEAR_LINE + "mandate: new fencing", "restored the data");
        assertThat(atTerminal("$mandate snapshot save saved $endpoints 2>&1 | cat; NO_COLOR=1 $mandate get --help"))
                .contains("SAVED", "Usage")
                .doesNotContain("\u001b", "saving");
    }

    @Test
    @Tag("servers")
    void commandsThatLeadPrintTheirTermsForScripts() throws Exception {
        ShellScript.Outcome outcome = run(Map.of(), """
                mkfifo terms
                for command in elect lock; do
                    $mandate $command printed $store --output json >terms &
                    head -n 1 terms
                    kill $!
                    wait
                done
                """);
        assertThat(outcome.out().replaceAll("\\d+", "N").replace('"', '\'').lines())
                .containsExactly(
                        "{'election':'printed','leading':true,'token':N,'tokenString':'N'}",
                        "{'lock':'printed','token':N,'tokenString':'N'}");
    }

    @Test
    @Tag("servers")
    void topFitsTheTerminalEndsWithAKeyAndLeavesItsModesAsTheyWere() throws Exception {
        ExternalTool.ZSH.path();
        ShellScript.Outcome shown = run(Map.of("TERM", "xterm"), """
                export TOP="stty rows 24 cols 40; stty -g >before; $mandate top $endpoints; stty -g >after"
                zsh -fc 'zmodload zsh/zpty; zpty top sh -c ${(q)TOP}; zpty -r top frame "*CHG*"
                    print -r $frame; zpty -wn top q; zpty -r top' || true
                cmp before after
                """);
        assertThat(shown.exitCode()).as(shown.err()).isZero();
        assertThat(shown.out().replaceAll("\u001b\\[\\d*[A-Za-z]", "").lines())
                .allMatch(line -> line.length() <= 40)
                .anyMatch(line -> line.startsWith("NODE"));
    }
}
