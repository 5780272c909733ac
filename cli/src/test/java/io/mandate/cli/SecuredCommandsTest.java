package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.tls.CertifiedKey;
import io.mandate.server.tls.TlsOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/server/security.md, on a node with TLS. */
@Tag("servers")
@Timeout(180)
class SecuredCommandsTest {
    @TempDir
    private Path directory;

    private List<Integer> ports = List.of();

    private Node start(String data) throws IOException {
        Path own = directory.resolve("node");
        return Node.start(NodeOptions.builder("default", directory.resolve(data))
                .listenClientUrls(List.of(URI.create("https://127.0.0.1:" + ports.get(0))))
                .listenPeerUrl(URI.create("http://127.0.0.1:" + ports.get(1)))
                .raft(RaftSettings.ofGroups(2))
                .clientTls(TlsOptions.mutual(own, own, directory.resolve("authority")))
                .auth(new AuthOptions(Duration.ofMinutes(5), null, 4, true, null))
                .build());
    }

    private Outcome run(String line) {
        return Outcome.of(Stream.of(line.split(" ", -1))
                .map(word -> word.replace("DIR", directory.toString()))
                .toArray(String[]::new));
    }

    private Outcome as(String certificate, String line) {
        return run(line + " --timeout 30s --endpoints 127.0.0.1:" + ports.get(0) + " --cert DIR/" + certificate
                + " --key DIR/" + certificate + (line.contains("--cacert") ? "" : " --cacert DIR/authority"));
    }

    private void asRoot(String... lines) {
        Stream.of(lines)
                .forEach(line -> assertThat(as("root", line).err()).as(line).isEmpty());
    }

    @Test
    void usersAndAllGroupsComeBackWithASnapshot() throws IOException {
        ports = FreePorts.find(2);
        CertifiedKey authority = CertifiedKey.selfSigned("authority", List.of());
        authority.writeCertificate(directory.resolve("authority"));
        for (String name : List.of("node", "root", "host")) {
            authority.issue(name, List.of("127.0.0.1")).write(directory.resolve(name));
        }
        InputStream input = System.in;
        try (Node node = start("data")) {
            node.ready().join();
            System.setIn(new ByteArrayInputStream("p:w\n".getBytes(StandardCharsets.UTF_8)));
            asRoot(
                    "user add root --no-password",
                    "user add app",
                    "role add r",
                    "role grant-permission r readwrite a/ --prefix",
                    "user grant-role app r",
                    "auth enable");
            assertThat(as("host", "put a/1 v --group 1 --user app:p:w").err()).isEmpty();
            assertThat(as("host", "watch a/1 --group 1 --rev 1 --events 1 --user app:p:w")
                            .err())
                    .isEmpty();
            assertThat(as("host", "snapshot save DIR/saved").err()).contains("user not found");
            assertThat(directory).isDirectoryNotContaining("glob:**saved*");
            asRoot("snapshot save DIR/saved");
            assertThat(as("host", "top --interval 100ms --user app:p:w").out())
                    .anyMatch(line -> line.contains("leads 2/2"));
            String stranger = "top --interval 100ms --only-endpoints --cacert DIR/host";
            assertThat(as("host", stranger).exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(as("host", stranger + " --insecure-skip-tls-verify").exitCode())
                    .isZero();
        } finally {
            System.setIn(input);
        }
        assertThat(run("snapshot restore DIR/saved --data-dir DIR/restored --initial-cluster default=http://127.0.0.1:"
                                + ports.get(1))
                        .out())
                .last()
                .asString()
                .endsWith("--groups 2");
        try (Node node = start("restored")) {
            node.ready().join();
            assertThat(as("host", "get a/1 --group 1 --user app --password p:w").exitCode())
                    .isZero();
            assertThat(as("host", "get a/1 --user app:wrong").err()).contains("authentication failed");
            assertThat(as("host", "get a/1").err()).contains("permission denied");
            assertThat(as("root", "role get r --json").out())
                    .containsExactly("{\"access\":\"readwrite\",\"key\":\"a/\",\"end\":\"a0\"}");
            assertThat(as("root", "user list --cacert DIR/host").err()).contains("cannot be reached");
            assertThat(as("root", "user list --cacert DIR/host --insecure-skip-tls-verify")
                            .out())
                    .containsExactly("app", "root");
            asRoot(
                    "role revoke-permission r a/ a0",
                    "user revoke-role app r",
                    "role delete r",
                    "user delete app",
                    "auth disable");
            assertThat(as("host", "auth status --json").out())
                    .singleElement()
                    .asString()
                    .contains("\"enabled\":false");
        }
    }
}
