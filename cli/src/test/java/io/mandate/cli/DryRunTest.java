package io.mandate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.exit.ExitCode;
import io.mandate.server.tls.CertifiedKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(120)
class DryRunTest {
    private static final String PEERS = " --name a --listen-peer-urls https://127.0.0.1:2380"
            + " --initial-cluster a=https://127.0.0.1:2380,b=https://127.0.0.2:2380"
            + " --peer-cert-file DIR/peer --peer-key-file DIR/peer --peer-trusted-ca-file DIR/ca";

    @TempDir
    private Path directory;

    private Outcome run(String line) {
        return Outcome.of(Stream.of(line.split(" ", -1))
                .map(word -> word.replace("DIR", directory.toString()))
                .toArray(String[]::new));
    }

    private List<String> misfits(String flags) {
        Outcome outcome = run("server --dry-run --data-dir DIR/data " + flags.strip());
        List<String> misfits = outcome.out().stream()
                .filter(line -> line.startsWith("misfit: "))
                .toList();
        assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(misfits.isEmpty() ? ExitCode.OK : ExitCode.NO);
        assertThat(outcome.out()).last().isEqualTo(misfits.isEmpty() ? "fits" : "does not fit");
        return misfits;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted().toList();
        }
    }

    private void saveSnapshot(String... commands) throws Exception {
        try (OneNode node = OneNode.start(directory)) {
            Stream.concat(Stream.of(commands), Stream.of("snapshot save DIR/saved"))
                    .forEach(command -> assertThat(run(command + " --timeout 30s --endpoints " + node.endpoint())
                                    .exitCode())
                            .isZero());
        }
    }

    @Test
    void thePortsAndTheDirectoryOfARunningEtcdFitAndNothingIsWritten() throws IOException {
        Files.createFile(
                Files.createDirectories(directory.resolve("data/member/snap")).resolve("db"));
        List<Path> before = files();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(misfits("--listen-client-urls https://127.0.0.1:" + taken.getLocalPort() + " --auto-tls"
                            + " --audit-log DIR/audit --snapshot-schedule 1h --snapshot-dir DIR/backups"))
                    .isEmpty();
        }
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void misfitsOfSettingsFilesAndDataAreToldTogether() throws Exception {
        saveSnapshot("put large " + "x".repeat(5_000), "put shrunk " + "x".repeat(9_000), "put shrunk x");
        Files.createFile(directory.resolve("data"));

        assertThat(misfits("--from-snapshot DIR/saved --electoin-timeout 1 --groups 2 --quota-backend-bytes 15000"
                        + " --max-request-bytes 2000 --listen-client-urls https://127.0.0.1:2379 --cert-file DIR/none"
                        + " --key-file DIR/none --audit-log DIR/no/audit --auth-token jwt,sign-method=XY256"))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("--electoin-timeout"),
                        line -> assertThat(line).contains("none"),
                        line -> assertThat(line).contains("--audit-log"),
                        line -> assertThat(line).contains("XY256"),
                        line -> assertThat(line).contains("--data-dir", "is no directory"),
                        line -> assertThat(line).contains("start with --groups 1"),
                        line -> assertThat(line).contains("take 14318 bytes", "--quota-backend-bytes 17897"),
                        line -> assertThat(line).contains("(1)", "\"large\"", "--max-request-bytes 5029"));

        Files.delete(directory.resolve("data"));
        assertThat(misfits("--from-snapshot DIR/saved --quota-backend-bytes 17897 --max-request-bytes 5029"))
                .isEmpty();
    }

    @Test
    void aFileThatIsNoSnapshotIsAMisfit() throws IOException {
        Files.writeString(directory.resolve("text"), "text");
        assertThat(misfits("--from-snapshot DIR/text"))
                .singleElement()
                .asString()
                .contains("is no snapshot");
        assertThat(misfits("--from-snapshot DIR/none"))
                .singleElement()
                .asString()
                .contains("no such file");
    }

    @Test
    void aCertificateThatOtherMembersWouldRefuseIsAMisfit() throws IOException {
        CertifiedKey ca = CertifiedKey.selfSigned("ca", List.of());
        ca.writeCertificate(directory.resolve("ca"));
        Path peer = directory.resolve("peer");
        List<String> hosts = List.of("127.0.0.1");

        ca.issue("a", hosts).write(peer);
        assertThat(misfits(PEERS)).isEmpty();
        ca.issue("a", List.of("other")).write(peer);
        assertThat(misfits(PEERS)).singleElement().asString().contains("not valid for the advertised host 127.0.0.1");
        CertifiedKey.selfSigned("stranger", List.of()).issue("a", hosts).write(peer);
        assertThat(misfits(PEERS)).singleElement().asString().contains("would refuse the certificate");
        ca.issue("a", hosts, Instant.now().minus(Duration.ofHours(1))).write(peer);
        assertThat(misfits(PEERS)).anyMatch(line -> line.contains("renew it"));
    }

    @Test
    void aStartDoesNotTakeASnapshot() {
        Outcome outcome = run("server --from-snapshot DIR/saved --data-dir DIR/data");
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(outcome.err()).contains("--from-snapshot needs --dry-run");
    }
}
