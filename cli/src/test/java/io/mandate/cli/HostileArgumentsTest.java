package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** With any arguments, a command ends with one of its own exit codes and a helpful message. */
@Tag("integration")
// A server that wrongly starts does not return when it is interrupted.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostileArgumentsTest {
    private static final String HUGE = "99999999999999999999";
    private static final String LONG = "999999999999h";

    @TempDir
    private static Path directory;

    private static OneNode node;
    private static String endpoint;

    @BeforeAll
    static void startNode() throws Exception {
        node = OneNode.start(directory);
        endpoint = node.endpoint();
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    private static RunningCommand run(String line) {
        return RunningCommand.run(Arrays.stream(line.split(" ", -1))
                .map(word -> word.equals("EMPTY") ? "" : word)
                .map(word -> word.replace("HUGE", HUGE).replace("LONG", LONG))
                .map(word -> word.replace("DIR", directory.resolve("data").toString()))
                .toArray(String[]::new));
    }

    private static void assertExplained(RunningCommand running, int... exitCodes) throws Exception {
        assertThat(exitCodes).contains(running.exitCode());
        assertThat(running.err()).doesNotContain("\tat ", "Exception", "unexpected failure");
        assertThat(running.err()).isNotBlank();
    }

    /** Invalid for every store, so refused without one. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "get k --rev HUGE",
                "get k --cacert DIR",
                "get k --cert DIR",
                "get k --user :secret",
                "get k --password secret",
                "get k --endpoints a:1 --discovery-srv a",
                "leader e --cacert DIR",
                "user add a:b",
                "role grant-permission r all k",
                "role grant-permission r read a b --prefix",
                "snapshot",
                "snapshot save EMPTY",
                "snapshot restore f --bump-revision=-1",
                "copy --from a:1?x=y --to b:1",
                "server --client-cert-auth",
                "server --auto-tls --listen-client-urls http://192.0.2.1:2379",
                "server --cert-file DIR",
                "server --tls-min-version TLS1.1",
                "server --auth-token jwt,ttl",
                "server --auth-token-ttl=-1",
                "server --bcrypt-cost=-1",
                "server --snapshot-schedule 1h",
                "server --snapshot-schedule 1h --snapshot-dir DIR --snapshot-keep 0",
                "get k --rev=-1",
                "get k --limit HUGE",
                "get k --limit=-1",
                "get k --group=-1",
                "get k --group 64",
                "get k --group HUGE",
                "get k --timeout LONG",
                "get k --timeout 0s",
                "get k --timeout=-1s",
                "get k --endpoints EMPTY",
                "get k --endpoints ,",
                "get k --endpoints store:99999",
                "get k --endpoints unix:///run/etcd.sock",
                "put k v --lease HUGE",
                "put k v --lease=-1",
                "cas k v --version HUGE",
                "cas k v --version=-1",
                "cas k v --modified=-1",
                "cas k v --modified HUGE",
                "cas k v",
                "watch k --rev=-1",
                "watch k --rev HUGE",
                "watch k --events 0",
                "watch k --events=-1",
                "lease grant LONG",
                "lease grant=-5s",
                "lease ttl HUGE",
                "lease revoke EMPTY",
                "lease keep-alive=-1",
                "status --group=-1",
                "status --timeout LONG",
                "run --election e --ttl LONG -- true",
                "run --election e --grace LONG -- true",
                "run --election e --timeout 1ms -- true",
                "run --election e --timeout 61s -- true",
                "run --election e --group 64 -- true",
                "run --election e --store store -- true",
                "run --election e --restart perhaps -- true",
                "elect e --ttl LONG",
                "elect e --priority HUGE",
                "lock l --wait LONG",
                "lock l --wait=-1s",
                "lock l --grace LONG",
                "leader e --timeout LONG",
                "history e --group=-1",
                "partitions w --pin HUGE=host",
                "partitions w --pin 1",
                "partitions w --unpin x",
                "partitions w --pause --resume",
                "drain host --of w --undo --wait",
                "dev --port 99999",
                "dev --port=-1",
                "dev --peer-port 0",
                "dev --port HUGE",
                "dev --groups 0",
                "dev --groups 65",
                "server --listen-client-urls http://127.0.0.1:99999",
                "server --listen-peer-urls https://127.0.0.1:2380",
                "server --listen-peer-urls http://::1:2380",
                "server --initial-cluster default",
                "server --initial-cluster =http://127.0.0.1:2380",
                "server --initial-cluster default=http://127.0.0.1",
                "server --initial-cluster default=http://127.0.0.1:1,default=http://127.0.0.1:2",
                "server --initial-cluster-state perhaps",
                "server --groups=-1",
                "server --heartbeat-interval 0",
                "server --heartbeat-interval HUGE",
                "server --election-timeout 9223372036854775807",
                "server --heartbeat-interval 9223372036854775807",
                "server --snapshot-count=-1",
                "server --quota-backend-bytes 1 --groups 2",
                "server --max-request-bytes 1",
                "server --max-txn-ops 0",
                "server --auto-compaction-retention LONG",
                "server --auto-compaction-retention 999999999999",
                "server --auto-compaction-retention=-1",
                "server --auto-compaction-mode revision --auto-compaction-retention 1x",
                "server --experimental-watch-progress-notify-interval soon",
                "server --experimental-watch-progress-notify-interval LONG",
                "server --config-file /nowhere/at/all",
                "server --log-level loud",
                "demo --partitions=perhaps",
                "prepare now",
                "nonsense"
            })
    @Tag("servers")
    void whatCannotBeMeantIsWrongUsage(String line) throws Exception {
        assertExplained(run(line), ExitCode.USAGE);
    }

    /** Only the store can decide about these: it refuses them or answers no. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "get EMPTY",
                "get k --rev 9223372036854775807",
                "put EMPTY v",
                "put k v --lease ffffffffffffffff",
                "del EMPTY",
                "cas EMPTY v --absent",
                "lease grant 0s",
                "lease grant 1ms",
                "lease revoke 0",
                "lease revoke ffffffffffffffff",
                "get k --group 63",
                "watch k --group 63",
                "run --election EMPTY -- true",
                "run --election /e -- true",
                "run --election e --ttl 1ms -- true",
                "run --election e --ttl 876000h -- true",
                "run --election e --priority 101 -- true",
                "run --election e --group 63 -- true",
                "elect EMPTY",
                "lock EMPTY -- true",
                "lock l --ttl 0s -- true",
                "leader EMPTY",
                "history EMPTY",
                "history //",
                "partitions EMPTY",
                "partitions absent --pin 1=host",
                "drain host --of absent",
                "drain EMPTY --of absent"
            })
    @Tag("servers")
    void whatTheStoreOrTheLibraryRefusesIsExplained(String line) throws Exception {
        String[] at = {"--endpoints", endpoint, "--timeout", "30s"};
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.addAll(words.contains("--") ? words.indexOf("--") : words.size(), List.of(at));
        assertExplained(run(String.join(" ", words)), ExitCode.USAGE, ExitCode.NO, ExitCode.FAILED);
    }

    @Test
    @Tag("servers")
    void everyCommandExplainsItself() throws Exception {
        for (CommandLine command : Main.commandLine().getSubcommands().values()) {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                RunningCommand running = RunningCommand.run(command.getCommandName(), "--help");
                assertThat(running.err()).as(command.getCommandName()).isEmpty();
                assertThat(running.exitCode()).as(command.getCommandName()).isEqualTo(ExitCode.OK);
                assertThat(running.out()).as(command.getCommandName()).anyMatch(line -> line.startsWith("Usage: "));
            }
        }
    }

    @Test
    void aKeyLongerThanARequestIsRefused() throws Exception {
        assertExplained(
                RunningCommand.run("put", "k".repeat(4 << 20), "v", "--endpoints", endpoint, "--timeout", "30s"),
                ExitCode.FAILED);
    }

    @CommandLine.Command(name = "broken")
    static final class Broken implements Runnable {
        @CommandLine.Option(names = "--error")
        private boolean error;

        @Override
        public void run() {
            if (error) {
                throw new AssertionError("cannot be\nat all");
            }
            throw new ArithmeticException("long overflow");
        }
    }

    @Test
    void aBugIsOneLineToo() throws Exception {
        for (String[] words : new String[][] {{"broken"}, {"broken", "--error"}}) {
            RunningCommand broken = RunningCommand.runWith(new Broken(), words);
            assertThat(broken.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(broken.err().lines())
                    .singleElement()
                    .asString()
                    .startsWith("mandate: unexpected failure")
                    .contains("MANDATE_DEBUG=1");
        }
    }
}
