package io.mandate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.Main;
import io.mandate.cli.exit.SettingException;
import io.mandate.server.NodeOptions;
import io.mandate.server.cluster.InitialCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

class RestoreTargetTest {
    private static final String MEMBERS = "n1=http://127.0.0.1:1,n2=http://127.0.0.1:2";
    private static final Map<String, String> NODE = Map.of(
            "MANDATE_DEFAULT_DATA_DIR", "/volume/data",
            "MANDATE_NAME", "n1",
            "ETCD_INITIAL_CLUSTER", MEMBERS,
            "ETCD_INITIAL_ADVERTISE_PEER_URLS", "http://127.0.0.1:1",
            "MANDATE_INITIAL_CLUSTER_TOKEN", "prod");

    @TempDir
    Path directory;

    private static RestoreTarget target(Map<String, String> environment, String words) {
        String[] all = ("snapshot restore FILE " + words).strip().split(" ");
        ParseResult restore = Main.commandLine(all).parseArgs(all).subcommand().subcommand();
        return RestoreTarget.of(restore, restore.matchedPositionalValue(1, List.<String>of()), environment);
    }

    private static void assertIsTheNode(RestoreTarget target, Map<String, String> environment, String... flags) {
        NodeOptions node =
                new ServerCommand().configure(List.of(flags), environment).options();
        assertThat(target.dataDirectory()).isEqualTo(node.dataDirectory());
        assertThat(target.cluster())
                .isEqualTo(new InitialCluster(node.name(), node.initialCluster(), node.clusterToken()));
    }

    @Test
    void theVariablesNameTheSameMemberForARestoreAsForAStart() {
        assertIsTheNode(target(NODE, ""), NODE);
        assertIsTheNode(target(NODE, "--data-dir other"), NODE, "--data-dir=other");
        assertIsTheNode(target(Map.of(), ""), Map.of());
        assertThat(target(NODE, "").notices())
                .contains("--data-dir is set by environment variable MANDATE_DEFAULT_DATA_DIR");
    }

    @Test
    void soDoesTheFile() throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), "name: a\ndata-dir: /there\nlisten-peer-urls: http://127.0.0.1:7\n");
        Map<String, String> named = Map.of("MANDATE_DEFAULT_CONFIG_FILE", file.toString());
        assertIsTheNode(target(named, ""), named);
        assertIsTheNode(target(Map.of(), "--config-file " + file), named);
    }

    @Test
    void theFlagsOfTheNodeRankBetweenThoseOfTheRestoreAndTheVariables() {
        RestoreTarget target = target(
                NODE,
                "--initial-cluster n1=http://127.0.0.1:1 -- --data-dir=/flag --cert-file=absent --initial-cluster="
                        + MEMBERS);
        assertThat(target.dataDirectory()).hasToString("/flag");
        assertThat(target.cluster().peerUrls()).containsOnlyKeys("n1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--name n1 --initial-cluster " + MEMBERS,
                "--name n2 --initial-cluster " + MEMBERS,
                "--name trial"
            })
    void flagsThatSayEverythingOrNameAnotherNodeMeanTheSameOnEveryMachine(String flags) {
        assertThat(target(NODE, "--data-dir here " + flags))
                .usingRecursiveComparison()
                .ignoringFields("notices")
                .isEqualTo(target(Map.of(), "--data-dir here " + flags));
    }

    @Test
    void anUnreadableFileStopsOnlyARestoreThatNeedsIt() {
        Map<String, String> missing =
                Map.of("MANDATE_CONFIG_FILE", directory.resolve("absent.yaml").toString());
        assertThatThrownBy(() -> target(missing, "")).hasMessageContaining("absent.yaml");
        assertThat(target(missing, "--data-dir here").notices())
                .singleElement()
                .asString()
                .contains("absent.yaml");
        assertIsTheNode(target(Map.of("MANDATE_HOME", "/opt", "ETCD_SNAPSHOT_COUNT", "many"), ""), Map.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--data-dir", "--name", "--initial-cluster", "--config-file"})
    void anEmptyFlagIsRefused(String flag) {
        assertThatThrownBy(() -> target(NODE, flag + "="))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining(flag);
    }

    @Test
    void aListInTheFlagsNeedNotHaveTheUrlOfThisMachine() {
        assertThat(target(NODE, "--name n2 --initial-cluster " + MEMBERS)
                        .cluster()
                        .name())
                .isEqualTo("n2");
    }

    @Test
    void aDryRunIsRefusedAndAnEmptyFileIsTold() throws IOException {
        assertThatThrownBy(() -> target(NODE, "-- --dry-run")).hasMessageContaining("has no --dry-run");
        assertThat(target(Map.of(), "--config-file " + Files.createFile(directory.resolve("empty")))
                        .notices())
                .singleElement()
                .asString()
                .contains("has no settings");
    }
}
