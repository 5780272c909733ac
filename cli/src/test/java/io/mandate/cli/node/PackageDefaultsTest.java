package io.mandate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.AutoCompaction;
import io.mandate.server.NodeOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The settings of the files in {@code deploy}, with their paths moved into a directory, beside those of a user. */
class PackageDefaultsTest {
    enum Packaging {
        IMAGE,
        UNIT,
        MANIFESTS
    }

    @TempDir
    Path directory;

    private String text(String file) throws IOException {
        return Files.readString(Path.of("../deploy", file))
                .replace("/var/lib/mandate", directory.toString())
                .replace("/etc/mandate", directory.toString())
                .replace("$(POD)", "mandate-0")
                .replace("$(DOMAIN)", "members");
    }

    private List<MatchResult> found(String file, String pattern) throws IOException {
        List<MatchResult> found =
                Pattern.compile(pattern).matcher(text(file)).results().toList();
        assertThat(found).as(file).isNotEmpty();
        return found;
    }

    private NodeOptions start(Packaging packaging, Map<String, String> ofUser) throws IOException {
        Map<String, String> environment = new HashMap<>();
        List<String> words = new ArrayList<>();
        if (packaging == Packaging.UNIT) {
            Files.writeString(directory.resolve("mandate.yaml"), text("deb/mandate.yaml"));
            MatchResult command =
                    found("deb/mandate.service", "ExecStart=\\S+ (.*)").get(0);
            words.addAll(List.of(command.group(1).split(" ")));
        } else {
            found("Dockerfile", "(MANDATE_\\w+)=(\\S+)").forEach(set -> environment.put(set.group(1), set.group(2)));
        }
        if (packaging == Packaging.MANIFESTS) {
            found("kubernetes/settings.yaml", " (MANDATE_\\w+): (.*)")
                    .forEach(set -> environment.put(set.group(1), set.group(2)));
            found("kubernetes/statefulset.yaml", "- (--.*)").forEach(argument -> words.add(argument.group(1)));
        }
        environment.putAll(ofUser);
        return new ServerCommand().configure(words, environment).options();
    }

    private Map<String, String> file(String text) throws IOException {
        return Map.of(
                "ETCD_CONFIG_FILE",
                Files.writeString(directory.resolve("own.yaml"), text).toString());
    }

    private Path withFile(String name, String file) throws IOException {
        Path place = directory.resolve(name);
        if (!file.isEmpty()) {
            Files.createDirectories(place.resolve(file).getParent());
            Files.writeString(place.resolve(file), "");
        }
        return place;
    }

    @Test
    void withoutSettingsOfTheUserThoseOfThePackageCount() throws IOException {
        for (Packaging packaging : Packaging.values()) {
            assertThat(start(packaging, Map.of()).dataDirectory()).isEqualTo(directory.resolve("data"));
            assertThat(start(packaging, file("cors: '*'")).dataDirectory()).isEqualTo(directory.resolve("data"));
        }
        NodeOptions pod = start(Packaging.MANIFESTS, Map.of("ETCD_DEFAULT_NAME", "of-a-script"));
        assertThat(pod.name()).isEqualTo("mandate-0");
        assertThat(pod.initialCluster()).hasSize(3);
        assertThat(pod.listenClientUrls()).containsExactly(URI.create("http://0.0.0.0:2379"));
        assertThat(pod.autoCompaction())
                .isEqualTo(start(Packaging.UNIT, Map.of()).autoCompaction())
                .isEqualTo(new AutoCompaction.Periodic(Duration.ofHours(1)));
    }

    @ParameterizedTest
    @EnumSource
    void theLowestSourceOfTheUserRanksAboveThePackage(Packaging packaging) throws IOException {
        Map<String, String> variables = Map.of(
                "ETCD_NAME",
                "n1",
                "ETCD_DATA_DIR",
                "volume",
                "ETCD_LISTEN_CLIENT_URLS",
                "http://127.0.0.1:1",
                "ETCD_ADVERTISE_CLIENT_URLS",
                "http://n1:1",
                "ETCD_LISTEN_PEER_URLS",
                "http://127.0.0.1:2",
                "ETCD_LISTEN_METRICS_URLS",
                "http://127.0.0.1:3",
                "ETCD_INITIAL_ADVERTISE_PEER_URLS",
                "http://n1:2",
                "ETCD_INITIAL_CLUSTER",
                "n1=http://n1:2",
                "ETCD_INITIAL_CLUSTER_STATE",
                "existing",
                "ETCD_AUTO_COMPACTION_RETENTION",
                "0");

        assertThat(start(packaging, variables))
                .isEqualTo(new ServerCommand().configure(List.of(), variables).options());
        assertThat(start(packaging, file("data-dir: volume")).dataDirectory()).isEqualTo(Path.of("volume"));
    }

    @Test
    void theImageListensOnlyOnLoopback() throws IOException {
        assertThat(start(Packaging.IMAGE, Map.of()).listenPeerUrl()).isEqualTo(URI.create("http://localhost:2380"));
        assertThat(start(Packaging.IMAGE, Map.of()).listenClientUrls())
                .containsExactly(URI.create("http://localhost:2379"));
    }

    @ParameterizedTest
    @CsvSource({"identity, ''", "identity, member/snap/db", "identity, identity", "log/1.log, ''"})
    void dataInThePackagesDirectoryAreNotLeftBehind(String ofPackage, String ofUser) throws IOException {
        Path used = withFile("data", ofPackage);
        Path volume = withFile("volume", ofUser);
        for (Packaging packaging : Packaging.values()) {
            for (Map<String, String> user :
                    List.of(Map.of("ETCD_DATA_DIR", volume.toString()), file("data-dir: " + volume))) {
                assertThatThrownBy(() -> start(packaging, user))
                        .hasMessageContainingAll("MANDATE_DATA_DIR=" + used, "MANDATE_DATA_DIR=" + volume);
            }
            for (Path chosen : List.of(used, volume)) {
                assertThat(start(packaging, Map.of("ETCD_DATA_DIR", "other", "MANDATE_DATA_DIR", chosen.toString()))
                                .dataDirectory())
                        .isEqualTo(chosen);
            }
        }
    }

    @Test
    void dataThatAFlagLeavesBehindAreWarnedOf() throws IOException {
        Path used = withFile("data", "identity");

        assertThat(new ServerCommand()
                        .configure(List.of("--data-dir=other"), Map.of("MANDATE_DEFAULT_DATA_DIR", used.toString()))
                        .ignored())
                .anyMatch(ignored -> ignored.suspicious() && ignored.cause().startsWith(used + " has a node's data"));
    }

    @Test
    void thePackagesDirectoryDoesNotBeginEmptyBesideTheDefaultOneOfEtcd() throws IOException {
        withFile("n1.etcd", "member/snap/db");

        assertThatThrownBy(() -> start(
                        Packaging.IMAGE,
                        Map.of("ETCD_NAME", directory.resolve("n1").toString())))
                .hasMessageContaining("beside etcd's");
    }

    @Test
    void theUserMayNameThePackagesDirectoryByAnotherPath() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), withFile("data", "identity"));

        assertThat(start(Packaging.IMAGE, Map.of("ETCD_DATA_DIR", link + "/")).dataDirectory())
                .isEqualTo(link);
    }

    @Test
    void aLineInThePackagesOwnFileChoosesTheDirectory() throws IOException {
        Path file = Files.writeString(
                directory.resolve("f"), "default-data-dir: " + withFile("data", "identity") + "\ndata-dir: volume");

        assertThat(new ServerCommand()
                        .configure(List.of("--default-config-file=" + file), Map.of())
                        .options()
                        .dataDirectory())
                .isEqualTo(Path.of("volume"));
    }
}
