package io.mandate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.Main;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.server.AutoCompaction;
import io.mandate.server.NodeOptions;
import io.mandate.server.memory.MemoryBudget;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
    @TempDir
    Path directory;

    private static NodeOptions parse(Map<String, String> environment, @Nullable Path file, String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        if (file != null) {
            words.add("--config-file=" + file);
        }
        return new ServerCommand().configure(words, environment).options();
    }

    private static NodeOptions parse(String... arguments) {
        return parse(Map.of(), null, arguments);
    }

    @Test
    void aNodeWithoutFlagsIsAClusterOfItsOwn() {
        NodeOptions options = parse();
        assertThat(options.initialCluster()).isEqualTo(Map.of("default", URI.create("http://localhost:2380")));
        assertThat(options.dataDirectory()).isEqualTo(Path.of("default.mandate"));
        assertThat(options.advertiseClientUrls()).isEqualTo(options.listenClientUrls());
        assertThat(options.autoCompaction()).isEqualTo(AutoCompaction.WHEN_FULL);
        assertThat(options.corsOrigins()).isEmpty();
    }

    @Test
    void theQuotaIsNeverMoreThanHalfOfTheHeap() {
        long gigabyte = 1L << 30;
        assertThat(NodeFlags.quotaBytes(0, 6 * gigabyte)).isEqualTo(2 * gigabyte);
        assertThat(NodeFlags.quotaBytes(0, gigabyte)).isEqualTo(gigabyte / 2);
        assertThat(NodeFlags.quotaBytes(3 * gigabyte, 6 * gigabyte)).isEqualTo(3 * gigabyte);
        assertThat(NodeFlags.quotaBytes(8 * gigabyte, gigabyte)).isEqualTo(gigabyte / 2);
    }

    /** With the serial collector, the JVM counts one of the ten parts of a third of the heap as lost. */
    @Test
    void theHeapThatAWarningNamesHoldsTheQuota() {
        for (long quota : new long[] {3L << 20, 8L << 30, Long.MAX_VALUE / 4}) {
            long usable = (MemoryBudget.heapMegabytesFor(quota) << 20) / 30 * 29;
            assertThat(NodeFlags.quotaBytes(quota, usable)).isEqualTo(quota);
        }
    }

    @Test
    void flagsWinOverTheEnvironmentAndTheEnvironmentOverTheFile() throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), "heartbeat-interval: 50\nelection-timeout: 400\nsnapshot-count: 7\n");
        NodeOptions options = parse(
                Map.of("MANDATE_HEARTBEAT_INTERVAL", "60", "MANDATE_ELECTION_TIMEOUT", "500"),
                file,
                "--election-timeout=600");
        assertThat(options.raft().heartbeatMillis()).isEqualTo(60);
        assertThat(options.raft().electionTimeoutMillis()).isEqualTo(600);
        assertThat(options.raft().snapshotCount()).isEqualTo(7);
    }

    @Test
    void listsInAFileAreAsGoodAsCommas() throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), "listen-client-urls: [\"http://a:1\", \"http://b:2\"]\n");
        assertThat(parse(Map.of(), file).listenClientUrls())
                .containsExactly(URI.create("http://a:1"), URI.create("http://b:2"));
    }

    @Test
    void unknownNamesAreErrorsInEveryPlace() throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), "data-dri: x\n");
        assertThatThrownBy(() -> parse(Map.of(), file))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("data-dri");
        assertThatThrownBy(() -> parse(Map.of("MANDATE_DATA_DRI", "x"), null))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("MANDATE_DATA_DRI");
        assertThatThrownBy(() -> parse("--data-dri", "x")).hasMessageContaining("no option '--data-dri'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data-dir: ~", "data-dir: {a: b}", "listen-client-urls: [null]"})
    void aNameWithoutAValueInAFileIsRefused(String line) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), "snapshot-count: 7\n" + line + "\n");
        assertThatThrownBy(() -> parse(Map.of(), file))
                .isInstanceOf(SettingException.class)
                .hasMessageContainingAll(line.substring(0, line.indexOf(':')), file.toString(), "give it a value");
    }

    @Test
    void aNodeMustBeInItsCluster() {
        assertThatThrownBy(() -> parse("--name", "a", "--initial-cluster", "b=http://h:1"))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("'a' is not in the initial cluster");
        assertThatThrownBy(() -> parse("--name", "a", "--initial-cluster", "a=http://h:1"))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("must be equal");
    }

    @Test
    void heartbeatsFollowTheElectionTimeout() {
        assertThat(parse().raft().electionTimeoutMillis()).isEqualTo(1_000);
        assertThat(parse().raft().heartbeatMillis()).isEqualTo(250);
        assertThat(parse("--election-timeout", "400").raft().heartbeatMillis()).isEqualTo(100);
        assertThat(parse("--election-timeout", "30").raft().heartbeatMillis()).isEqualTo(10);
        assertThat(parse("--heartbeat-interval", "100").raft().heartbeatMillis())
                .isEqualTo(100);
    }

    @Test
    void timeoutsThatCannotWorkAreRefusedWithTheBound() {
        assertThatThrownBy(() -> parse("--heartbeat-interval", "100", "--election-timeout", "200"))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("at least 3 heartbeat intervals");
    }

    @ParameterizedTest
    @CsvSource({
        "--max-txn-ops, 0, 1 to",
        "--max-request-bytes, 1, 1024 to 33554432",
        "--auto-compaction-retention, x, is not a duration",
        "--heartbeat-interval, 2000, 10 to 333",
        "--election-timeout, 5, 30 to 50000",
        "--snapshot-count, -1, 1 or more",
        "--groups, 65, 1 to 64",
        "--name, '', without commas",
        "--name, 'a,b', without commas"
    })
    void aRefusalBeginsWithTheFlagAndNamesValueAndBounds(String flag, String value, String bounds) {
        assertThatThrownBy(() -> parse(flag, value))
                .isInstanceOf(SettingException.class)
                .hasMessageStartingWith(flag)
                .hasMessageContainingAll(value, bounds);
    }

    private static String refusal(String... arguments) {
        StringWriter err = new StringWriter();
        int exitCode =
                Main.commandLine(arguments).setErr(new PrintWriter(err, true)).execute(arguments);
        assertThat(exitCode).as("%s", err).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString().lines()).hasSize(1);
        return err.toString();
    }

    @Test
    void aRefusalIsOneLineThatNamesWhereTheSettingIsFrom() throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), "max-txn-ops: 0\nsnapshot-count: many\n");
        assertThat(refusal("server", "--config-file", file.toString()))
                .contains("--snapshot-count 'many'", "whole number", "'snapshot-count' in " + file);
        assertThat(refusal("server", "--config-file", file.toString(), "--snapshot-count", "7"))
                .contains("--max-txn-ops 0", "'max-txn-ops' in " + file);
        assertThat(refusal("server", "--config-file", file.toString(), "--snapshot-count=7", "--max-txn-ops=-1"))
                .contains("--max-txn-ops -1")
                .doesNotContain(file.toString());
        assertThat(refusal("server", "--snapshot-count", "many")).contains("--snapshot-count 'many'");
        assertThat(refusal("server", "--log-level", "trace")).contains("--log-level 'trace'", "debug, info");

        assertThatThrownBy(() -> parse(Map.of("MANDATE_MAX_TXN_OPS", "0"), null))
                .hasMessageContaining("environment variable MANDATE_MAX_TXN_OPS");
    }

    @Test
    void aRequestLimitThatNoMessageBetweenNodesCanCarryIsLoweredToTheBound() {
        assertThat(parse("--max-request-bytes", "33554432").raft().requestBytesMax())
                .isEqualTo(32 << 20);
        assertThat(parse("--max-request-bytes", "99999999999").raft().requestBytesMax())
                .isEqualTo(32 << 20);
    }

    @Test
    void retentionCountsHoursOrDurationsOrRevisions() {
        assertThat(parse("--auto-compaction-retention", "2").autoCompaction())
                .isEqualTo(new AutoCompaction.Periodic(Duration.ofHours(2)));
        assertThat(parse("--auto-compaction-retention", "90m").autoCompaction())
                .isEqualTo(new AutoCompaction.Periodic(Duration.ofMinutes(90)));
        assertThat(parse("--auto-compaction-mode", "revision", "--auto-compaction-retention", "1000")
                        .autoCompaction())
                .isEqualTo(new AutoCompaction.ByRevision(1000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "0s", "00"})
    void aRetentionOfZeroKeepsEverything(String retention) {
        assertThat(parse("--auto-compaction-retention", retention).autoCompaction())
                .isEqualTo(AutoCompaction.OFF);
    }

    @Test
    void tlsIsRefusedByNameUntilItIsServed() {
        assertThatThrownBy(() -> parse("--listen-client-urls", "https://h:1"))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("needs --cert-file and --key-file");
    }

    @Test
    void urlsHaveTheFormsInWhichClientsNameEndpoints() {
        NodeOptions options = parse(
                "--name",
                "a",
                "--listen-client-urls",
                "http://[::1]:2379, HTTP://127.0.0.1:2379/",
                "--listen-peer-urls",
                "http://[::1]:2380/",
                "--initial-cluster",
                "a=http://[::1]:2380, b = http://[2001:db8::b]:2380 ,");
        assertThat(options.listenClientUrls())
                .containsExactly(URI.create("http://[::1]:2379"), URI.create("http://127.0.0.1:2379"));
        assertThat(options.initialCluster())
                .isEqualTo(Map.of("a", URI.create("http://[::1]:2380"), "b", URI.create("http://[2001:db8::b]:2380")));
    }

    @Test
    void aUrlThatIsNoneIsNamedWithItsFlagAndTheRemedy() {
        assertThatThrownBy(() -> parse("--listen-client-urls", "http://::1:2379"))
                .isInstanceOf(SettingException.class)
                .hasMessageContainingAll("--listen-client-urls", "http://::1:2379", "in brackets");
        assertThatThrownBy(() -> parse("--initial-cluster", "default=http://h"))
                .isInstanceOf(SettingException.class)
                .hasMessageContainingAll("--initial-cluster", "http://h", "write h:2379");
    }

    @Test
    void valuesAreTakenAsTheyAre() throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), "initial-cluster-token: ${sys:user.home}\n");
        assertThat(parse(Map.of(), file).clusterToken()).isEqualTo("${sys:user.home}");
        assertThat(parse(Map.of("MANDATE_INITIAL_CLUSTER_TOKEN", "${env:PATH:-x}"), null)
                        .clusterToken())
                .isEqualTo("${env:PATH:-x}");
        for (String value : List.of("$$", "$${x}", "$$${x}", "${", "$x")) {
            assertThat(parse(Map.of("MANDATE_INITIAL_CLUSTER_TOKEN", value), null)
                            .clusterToken())
                    .isEqualTo(value);
        }
        assertThat(parse("--initial-cluster-token", "\"${sys:user.home}\"").clusterToken())
                .isEqualTo("\"${sys:user.home}\"");
    }

    @Test
    void aNodesArgumentsAreNotReadFromFiles() throws IOException {
        Path words = Files.writeString(directory.resolve("words"), "ftp://from-a-file");
        StringWriter err = new StringWriter();
        int exitCode = Main.commandLine()
                .setErr(new PrintWriter(err, true))
                .execute("server", "--listen-peer-urls", "@" + words);
        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("--listen-peer-urls", "@" + words).doesNotContain("from-a-file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PORT", "SERVICE_HOST", "PEERS_SERVICE_PORT_GRPC", "PORT_2379_TCP_ADDR"})
    void theVariablesOfAServiceAreIgnoredInKubernetesOnly(String name) {
        assertThatCode(() -> parse(Map.of("KUBERNETES_SERVICE_HOST", "10.0.0.1", "MANDATE_" + name, "1"), null))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> parse(Map.of("MANDATE_" + name, "1"), null)).isInstanceOf(SettingException.class);
    }
}
