package io.mandate.cli.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.exit.SettingException;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Configurations as people have them for etcd. */
class EtcdSettingsTest {
    @TempDir
    Path directory;

    private static ServerCommand.Configuration read(Map<String, String> environment, String line) {
        return new ServerCommand().configure(List.of(line.split(" ")), environment);
    }

    private static NodeOptions flags(String line) {
        return read(Map.of(), line).options();
    }

    private String file(String text) throws IOException {
        return "--config-file=" + Files.writeString(directory.resolve("node.yaml"), text);
    }

    @Test
    void etcdsVariablesCountBelowAllOtherSources() throws IOException {
        ServerCommand.Configuration read = read(
                Map.of(
                        "ETCD_NAME", "a\r",
                        "ETCD_MAX_TXN_OPS", "1",
                        "ETCD_SNAPSHOT_COUNT", "1",
                        "MANDATE_SNAPSHOT_COUNT", "3",
                        "ETCD_DATA_DIR", ""),
                file("max-txn-ops: 2"));
        assertThat(read.options().dataDirectory()).isEqualTo(Path.of("a.mandate"));
        assertThat(read.options().api().transactionOperationsMax()).isEqualTo(2);
        assertThat(read.options().raft().snapshotCount()).isEqualTo(3);
        assertThat(read.ignored())
                .extracting(Findings.Ignored::origin)
                .containsExactlyInAnyOrder(
                        "environment variable ETCD_MAX_TXN_OPS", "environment variable ETCD_SNAPSHOT_COUNT");
    }

    @Test
    void aMisspeltVariableOfEtcdIsSuspiciousAndAForeignOneIsOnlyNamed() {
        assertThat(read(Map.of("ETCD_CLIENT_CERT_AUHT", "true", "ETCD_UNSUPPORTED_ARCH", "arm"), "")
                        .ignored())
                .extracting(Findings.Ignored::suspicious)
                .containsExactly(true, false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--force-new-cluster", "-force-new-cluster=1", "--force-new-cluster --force-new-cluster=T"})
    void aSwitchThatIsOnInSeveralPlacesIsOn(String line) throws IOException {
        assertThat(read(Map.of("MANDATE_FORCE_NEW_CLUSTER", "True"), line + " " + file("force-new-cluster: yes"))
                        .options()
                        .forceNewCluster())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "'\uFEFFETCD_TRUSTED_CA_FILE', byte order mark",
        "'ETCD_TRUSTED_CA_FILE ', a space",
        "' MANDATE_NAME', a space",
        "export ETCD_NAME, a space",
        "ETCD_TRUSTED-CA-FILE, other characters"
    })
    void aVariableWithADamagedNameIsRefused(String name, String cause) {
        assertThatThrownBy(() -> read(Map.of(name, "secret", "#ETCD_NAME", "x", "a.b", "x"), ""))
                .hasMessageStartingWith("environment variable")
                .hasMessageContaining(cause)
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource({"--x, 1", "--pre-vote, 1", "-name, 1", "-version, 0", "-, 0"})
    void aValueMayBeginWithHyphens(String value, int warnings) {
        ServerCommand.Configuration read = read(Map.of(), "--name " + value);
        assertThat(read.options().name()).isEqualTo(value);
        assertThat(read.ignored()).hasSize(warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--name --auto-tls", "-name -auto-tls", "--wal-dir --discovery=x", "--name --"})
    void aFlagIsNoValue(String line) {
        assertThatThrownBy(() -> flags(line)).hasMessageContaining("has no value");
    }

    @Test
    void valuesOutOfBoundsMeanWhatTheyMeanToEtcd() {
        ServerCommand.Configuration read = read(
                Map.of(),
                "--snapshot-count=0 --watch-progress-notify-interval=0 --auth-token-ttl=0 --bcrypt-cost=3"
                        + " --quota-backend-bytes=-1");
        assertThat(read.ignored()).hasSize(5);
        assertThat(read.options().raft()).isEqualTo(flags("").raft());
        assertThat(read.options().auth()).isEqualTo(flags("").auth());
        assertThat(read.options().watches().progressInterval()).isEqualTo(Duration.ofMinutes(10));
        assertThat(read.options().api().quotaBytes())
                .isEqualTo(NodeFlags.quotaBytes(1L << 50, Runtime.getRuntime().maxMemory()));
        assertThat(flags("--watch-progress-notify-interval=1ms").watches().progressInterval())
                .isEqualTo(Duration.ofMillis(100));
    }

    @Test
    void cipherSuitesWithoutTlsAreSuspicious() {
        assertThat(read(Map.of(), "--cipher-suites=x").ignored())
                .singleElement()
                .matches(Findings.Ignored::suspicious);
    }

    @Test
    void theFaultsOfFilesAreToldWithTheOthers() throws IOException {
        Path text = Files.writeString(directory.resolve("text"), "no certificate");
        assertThatThrownBy(() -> flags("--groups 0 --cert-file c --key-file k --trusted-ca-file " + text
                        + " --auth-token jwt,sign-method=HS256,priv-key=j"))
                .hasMessageContainingAll(
                        "--groups 0", "c cannot be read", "k cannot be read", "j cannot be read", text + " cannot be");
    }

    @Test
    void aRepeatedFlagReplacesAValueAndExtendsAList() {
        NodeOptions options = flags("-name a --name=b --cors http://a --cors http://b");
        assertThat(options.name()).isEqualTo("b");
        assertThat(options.corsOrigins()).containsExactlyInAnyOrder("http://a", "http://b");
    }

    @Test
    void anEmptyListOfOriginsDoesNotBecomeAllOfThem() throws IOException {
        assertThat(flags("--cors=").corsOrigins()).doesNotContain("*");
        assertThat(flags(file("cors: []")).corsOrigins()).doesNotContain("*");
    }

    @Test
    void allFaultsAreToldAtOnce() throws IOException {
        String line = "--data-dri x --discovery-srv a.test --groups 0 --max-txn-ops 0 --auto-tls=maybe --name "
                + file("snapshot-count: many");
        assertThatThrownBy(() -> flags(line))
                .isInstanceOf(SettingException.class)
                .hasMessageContainingAll(
                        "7 settings",
                        "'--data-dir'?",
                        "would serve alone",
                        "--groups 0",
                        "--max-txn-ops 0",
                        "'maybe'",
                        "--name has no value",
                        "'many'");
    }

    @ParameterizedTest
    @CsvSource({"--proxy=off, --proxy=on", "--host-whitelist=*, --host-whitelist=a", "--discovery=, --discovery=x"})
    void aFlagIsRefusedOnlyWithAValueThatMatters(String harmless, String refused) {
        assertThat(read(Map.of(), harmless).ignored()).hasSize(1);
        assertThatThrownBy(() -> flags(refused)).hasMessageContaining("is refused, because");
    }

    @Test
    void etcdsSectionsSetTheFlagsOfTheirPort() throws IOException {
        NodeOptions options = flags(file("""
                data-dir:
                listen-client-urls: https://localhost:1
                listen-peer-urls: https://localhost:2
                client-transport-security:
                  cert-file: c.pem
                  key-file: c.key
                  trusted-ca-file:
                peer-transport-security: {cert-file: p.pem, key-file: p.key, trusted-ca-file: ca, allowed-cn: [x, y]}
                """));
        assertThat(options.clientTls()).extracting("certificate", "trust").containsExactly(Path.of("c.pem"), null);
        assertThat(options.peerTls()).extracting("trust.commonNames").isEqualTo(List.of("x", "y"));
    }

    @Test
    void aMemberMayConnectWithAnotherCertificate() {
        String tls = "--listen-peer-urls https://localhost:2 --peer-cert-file p --peer-key-file p"
                + " --peer-trusted-ca-file ca --peer-client-cert-file c";
        assertThat(flags(tls + " --peer-client-key-file k").peerTls())
                .extracting("connecting.certificate", "connecting.key")
                .containsExactly(Path.of("c"), Path.of("k"));
        assertThatThrownBy(() -> flags(tls)).hasMessageContaining("go together");
    }

    @Test
    void aUnixSocketIsServedAgainAfterARestart() throws IOException {
        Path socket = directory.resolve("s");
        NodeOptions options = flags("--listen-peer-urls http://127.0.0.1:0 --listen-client-urls unix://" + socket
                + " --data-dir " + directory.resolve("data"));
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(socket));
        }
        try (Node node = Node.start(options);
                SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            node.ready().join();
            client.write(ISO_8859_1.encode("GET /livez HTTP/1.0\r\n\r\n"));
            assertThat(new String(Channels.newInputStream(client).readAllBytes(), ISO_8859_1))
                    .contains(" 200 OK");
        }
    }

    @Test
    void aRestartNeedsNoToken() throws IOException {
        String line = "--listen-client-urls http://127.0.0.1:0 --listen-peer-urls http://127.0.0.1:0 --data-dir "
                + directory.resolve("data");
        try (Node first = Node.start(flags(line + " --initial-cluster-token prod"))) {
            first.ready().join();
        }
        assertThat(flags(line).clusterToken()).isEqualTo("prod");
    }

    @ParameterizedTest
    @ValueSource(strings = {"01", "010", "no", "3:00", "2026-12-26", "1e3", "1.10", "0x1F"})
    void textStaysAsItWasTyped(String text) throws IOException {
        NodeOptions options = flags(file("name: " + text + "\ndata-dir: " + text));
        assertThat(options.name()).isEqualTo(text);
        assertThat(options.dataDirectory()).isEqualTo(Path.of(text));
    }

    @ParameterizedTest
    @CsvSource({"010, 10", "0x10, 16", "1_0, 10"})
    void aNumberIsNeverOctal(String text, int groups) throws IOException {
        assertThat(flags(file("groups: " + text)).raft().groups()).isEqualTo(groups);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name: a;name: b             | also set in line 1
            name: a;---;name: b         | also set in line 1
            name: [a, b]                | is a list
            data-dir: ~                 | is ~
            data-dir: ~/data            | only a shell expands
            data-dir: "real "           | ends with a space
            data-dir: a;  b             | goes on in the next line
            name:\u00A0a                | no-break space
            name:a                      | a space after each colon
            snapshot-schedule: 3:00     | is not a duration
            """)
    void whatIsAmbiguousIsRefusedWithItsCause(String lines, String cause) throws IOException {
        String flag = file(lines.replace(';', '\n'));
        assertThatThrownBy(() -> flags(flag)).hasMessageContaining(cause);
    }

    @Test
    void aFileOfNotepadIsRead() throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "\uFEFFname: büro\r\ncors: http://a, http://b\r\n");
        NodeOptions options = flags("--data-dir d --config-file " + file);
        assertThat(options.name()).isEqualTo("büro");
        assertThat(options.corsOrigins()).containsExactlyInAnyOrder("http://a", "http://b");
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, line 2", "UTF-16, UTF-16", "UTF-16LE, UTF-16"})
    void aFileInAnotherEncodingIsRefused(String charset, String cause) throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "\nname: büro\n", Charset.forName(charset));
        assertThatThrownBy(() -> flags("--config-file " + file))
                .hasMessageContainingAll(file.toString(), cause, "save it as UTF-8");
    }

    @Test
    void aNodeWithoutADirectoryDoesNotStartEmptyBesideThatOfEtcd() throws IOException {
        Files.createDirectories(directory.resolve("n1.etcd/member"));
        assertThatThrownBy(() -> flags("--name " + directory.resolve("n1"))).hasMessageContaining("beside etcd's");
    }

    @Test
    void anEmptyFileIsSuspicious() throws IOException {
        assertThat(read(Map.of(), file("")).ignored()).singleElement().matches(Findings.Ignored::suspicious);
    }

    @Test
    void theNumbersOfEtcdsFileMayBeNanosecondsAndHaveExponents() throws IOException {
        for (String interval : List.of("5000000000", "5e+09", "5", "5s")) {
            assertThat(flags(file("experimental-watch-progress-notify-interval: " + interval))
                            .watches()
                            .progressInterval())
                    .isEqualTo(Duration.ofSeconds(5));
        }
        assertThat(flags(file("quota-backend-bytes: 6.7108864e+07")).api().quotaBytes())
                .isEqualTo(64 << 20);
    }

    @Test
    void numbersMayHaveUnits() {
        NodeOptions options = flags("--election-timeout 1.5s --max-request-bytes 2MiB --quota-backend-bytes 0.1GB"
                + " --auth-token-ttl 5m --watch-progress-notify-interval PT5S");
        assertThat(options.raft().electionTimeoutMillis()).isEqualTo(1_500);
        assertThat(options.raft().requestBytesMax()).isEqualTo(2 << 20);
        assertThat(options.api().quotaBytes()).isEqualTo(100_000_000);
        assertThat(options.auth().tokenTtl()).isEqualTo(Duration.ofMinutes(5));
        assertThat(options.watches().progressInterval()).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void ofSeveralPeerUrlsTheAdvertisedOneIsServed() {
        String several = "--listen-peer-urls http://127.0.0.1:2380,http://10.0.0.1:2380";
        assertThat(flags(several + " --initial-advertise-peer-urls http://10.0.0.1:2380")
                        .listenPeerUrl())
                .isEqualTo(URI.create("http://10.0.0.1:2380"));
        assertThatThrownBy(() ->
                        flags(several + ",http://10.0.0.2:2380 --initial-advertise-peer-urls http://10.0.0.3:2380"))
                .hasMessageContaining("none is the advertised");
    }

    /** The columns are the flags for listening, advertising and the cluster, and the two URLs that the node takes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.2:1,127.0.0.1:1 | localhost:1  |                           | 127.0.0.1:1 | localhost:1
            127.0.0.1:1,10.0.0.1:1  | n1.test:1    |                           | 10.0.0.1:1  | n1.test:1
            127.0.0.1:1,10.0.0.1:1  |              |                           | 10.0.0.1:1  | 10.0.0.1:1
            10.0.0.1:7,10.0.0.1:1   | 192.0.2.1:1  |                           | 10.0.0.1:1  | 192.0.2.1:1
            0.0.0.0:1               |              | a=10.0.0.1:1              | 0.0.0.0:1   | 10.0.0.1:1
            0.0.0.0:1               |              | a=localhost:2380          | 0.0.0.0:1   | localhost:2380
            0.0.0.0:1               | 127.0.0.1:1  | a=localhost:1             | 0.0.0.0:1   | localhost:1
            0.0.0.0:1               | n1.test:1    | a=n1.test.:1              | 0.0.0.0:1   | n1.test.:1
            0.0.0.0:1               | b:1,c:1      | a=c:1,a=b:1               | 0.0.0.0:1   | b:1
            0.0.0.0:1               | 127.0.0.1:1,b:1 |                        | 0.0.0.0:1   | b:1
            """)
    void peerUrlsMayBeSeveralOrSpeltDifferently(
            String listen, String advertise, String cluster, String on, String own) {
        NodeOptions options = flags("--name=a --listen-peer-urls=" + listen + " --initial-advertise-peer-urls="
                + Objects.toString(advertise, "") + " --initial-cluster=" + Objects.toString(cluster, ""));
        assertThat(options.listenPeerUrl()).hasToString("http://" + on);
        assertThat(options.initialCluster()).isEqualTo(Map.of("a", URI.create("http://" + own)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--debug",
                "--log-package-levels=etcdserver=WARNING",
                "--discovery-srv=a.test --initial-cluster=default=http://localhost:2380",
                "--host-whitelist=a,*",
                "--host-whitelist=a --listen-client-urls=https://localhost:1 --auto-tls",
                "--auto-tls",
                "--peer-auto-tls",
                "--heartbeat-interval=5",
                "--auto-compaction-mode=revision --auto-compaction-retention=1h",
                "--auth-token=simple,ttl=5m",
                "--auth-token=jwt,sign-method=RS256,priv-key=k,pub-key=,issuer=x",
                "--auth-token=jwt,sign-method=RS256,priv-key=k,ttl=87600h",
                "--listen-client-urls=https://localhost:1 --auto-tls"
                        + " --cipher-suites=TLS_RSA_WITH_3DES_EDE_CBC_SHA,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
            })
    void aHarmlessFlagCostsOneLineOfTheLog(String line) {
        assertThat(read(Map.of(), line).ignored()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--auto-tls --listen-client-urls=http://0.0.0.0:1",
                "--peer-auto-tls --listen-peer-urls=http://10.0.0.1:1",
                "--cert-file=c --key-file=k"
            })
    void tlsThatWouldProtectSomethingIsNotIgnored(String line) {
        assertThatThrownBy(() -> flags(line)).hasMessageContaining("write https://");
    }

    @ParameterizedTest
    @CsvSource({"SNAPSHOT_DIR, backups", "SNAPSHOT_KEEP, 7", "SNAPSHOT_SCHEDULE, 0 * * * *", "GROUPS, etcd", "DEBUG, x"
    })
    void aVariableOfAScriptCostsOneLineOfTheLog(String name, String value) {
        assertThat(read(Map.of("ETCD_" + name, value), "").ignored()).hasSize(1);
    }

    @Test
    void etcdsPrefixAlsoSetsAWholeScheduleOfSnapshots() {
        assertThat(read(Map.of("ETCD_SNAPSHOT_DIR", "backups", "ETCD_SNAPSHOT_SCHEDULE", "1h"), "")
                        .options()
                        .backups())
                .isNotNull();
    }

    @Test
    void aFileMayHaveWhatEtcdIgnores() throws IOException {
        NodeOptions options = flags(file("""
                Name: a
                name: a
                debug: false
                log-output: default
                log-rotation-config-json: {maxsize: 100}
                wal-dir: ~
                cert-file: ~
                owner: {team: storage}
                enable-pprf: true
                discovery-config: {token: '', client: {endpoints: []}}
                listen-client-urls: https://localhost:1
                listen-peer-urls: https://localhost:2
                client-transport-security: {auto-tls: true, ca-file: ca, trusted-ca-file: ca, allowed-cn: [app]}
                peer-transport-security: {cert-file: p, key-file: p, trusted-ca-file: ca, peer-client-cert-auth: true}
                """));
        assertThat(options.name()).isEqualTo("a");
        assertThat(options.clientTls()).extracting("trust.commonNames").isEqualTo(List.of("app"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca-file: ca", "datadir: d", "ETCD_NAME: a", "etcd: {name: a}", "tls: true", "grups: 2"})
    void anUnknownKeyThatMayMatterIsRefused(String line) throws IOException {
        String flag = file(line);
        assertThatThrownBy(() -> flags(flag)).hasMessageContaining("is not a setting");
    }

    @Test
    void noFaultHidesAnother() {
        assertThatThrownBy(() -> flags("--groups=0 --snapshot-count=-1 --max-request-bytes=1 --election-timeout=1"
                        + " --listen-client-urls=https://localhost:1 --advertise-client-urls=x --peer-auto-tls"
                        + " --listen-peer-urls=http://10.0.0.1:1 --auth-token=jwt --cipher-suites=x"
                        + " --initial-cluster-wait=400d"))
                .hasMessageStartingWith("10 settings are wrong");
    }

    @Test
    void portZeroIsAFreePortAndHttpUrlsAreNotAdvertised() {
        NodeOptions options =
                flags("--listen-client-urls http://127.0.0.1:0 --listen-client-http-urls http://127.0.0.1:7");
        assertThat(options.listenClientUrls()).hasSize(2).allMatch(url -> url.getPort() > 0);
        assertThat(options.advertiseClientUrls())
                .containsExactly(options.listenClientUrls().get(0));
    }

    @Test
    void theHelpListsFlagsByTheirSubject() {
        String help = new CommandLine(new ServerCommand()).getUsageMessage();
        assertThat(help)
                .startsWith("Usage: server [OPTIONS]")
                .containsSubsequence("This node:", "--data-dir=", "TLS between members:", "--peer-key-file", "Log and");
    }
}
