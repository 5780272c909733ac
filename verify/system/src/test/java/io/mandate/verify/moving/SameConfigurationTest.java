package io.mandate.verify.moving;

import static io.mandate.testkit.Eventually.holdsWithin;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.ExternalTool;
import io.mandate.server.tls.CertifiedKey;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerProcess;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts etcd and Mandate from one configuration, and compares what their clients see. */
@Tag("servers")
@Tag("rehearsal")
class SameConfigurationTest {
    private static final Duration START = Duration.ofMinutes(2);

    /** In the style of each tool. A word in capitals with an at sign is an address. */
    enum Configuration {
        KUBEADM("https", "", """
                --name=node-1 --data-dir=data --cert-file=node.pem --key-file=node.pem --trusted-ca-file=ca.pem
                --client-cert-auth=true --peer-cert-file=node.pem --peer-key-file=node.pem
                --peer-trusted-ca-file=ca.pem --peer-client-cert-auth=true --listen-client-urls=https://@CLIENT
                --advertise-client-urls=https://@CLIENT --listen-peer-urls=https://@PEER
                --initial-advertise-peer-urls=https://@PEER --initial-cluster=node-1=https://@PEER
                --listen-metrics-urls=http://@METRICS --snapshot-count=10000
                --experimental-initial-corrupt-check=true --experimental-watch-progress-notify-interval=5s
                """, ""),
        KUBESPRAY("https", """
                ETCD_NAME=etcd1 ETCD_DATA_DIR=data ETCD_LISTEN_CLIENT_URLS=https://@CLIENT
                ETCD_ADVERTISE_CLIENT_URLS=https://@CLIENT ETCD_LISTEN_PEER_URLS=https://@PEER
                ETCD_INITIAL_ADVERTISE_PEER_URLS=https://@PEER ETCD_INITIAL_CLUSTER=etcd1=https://@PEER
                ETCD_INITIAL_CLUSTER_STATE=new ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd ETCD_METRICS=basic
                ETCD_LISTEN_METRICS_URLS=http://@METRICS ETCD_ELECTION_TIMEOUT=1250 ETCD_HEARTBEAT_INTERVAL=250
                ETCD_PROXY=off ETCD_AUTO_COMPACTION_RETENTION=8 ETCD_QUOTA_BACKEND_BYTES=2147483648
                ETCD_LOG_LEVEL=info ETCD_MAX_SNAPSHOTS=5 ETCD_MAX_WALS=5 ETCD_ENABLE_V2=true ETCD_CIPHER_SUITES=
                ETCD_CERT_FILE=node.pem ETCD_KEY_FILE=node.pem ETCD_TRUSTED_CA_FILE=ca.pem ETCD_CLIENT_CERT_AUTH=true
                ETCD_PEER_CERT_FILE=node.pem ETCD_PEER_KEY_FILE=node.pem ETCD_PEER_TRUSTED_CA_FILE=ca.pem
                ETCD_PEER_CLIENT_CERT_AUTH=True ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True ETCDCTL_CACERT=ca.pem
                """, "", ""),
        YAML("http", "", "--config-file etcd.yaml", """
                name: 'default'
                data-dir:
                wal-dir:
                listen-client-urls: http://@CLIENT
                advertise-client-urls: http://@CLIENT
                listen-peer-urls: http://@PEER
                initial-advertise-peer-urls: http://@PEER
                initial-cluster: default=http://@PEER
                cors:
                discovery:
                discovery-fallback: 'proxy'
                proxy: 'off'
                strict-reconfig-check: false
                enable-pprof: true
                client-transport-security:
                  cert-file:
                  client-cert-auth: false
                peer-transport-security:
                  auto-tls: false
                  allowed-cn:
                logger: zap
                log-outputs: [stderr]
                auto-compaction-retention: "1"
                """),
        COMPOSE("http", "ALLOW_NONE_AUTHENTICATION=yes ETCD_UNSUPPORTED_ARCH=amd64 ETCD_ROOT_PASSWORD=", """
                -name first -name etcd-1 -data-dir data
                -listen-client-urls http://@CLIENT,http://@METRICS,unix://etcd.sock:0
                -advertise-client-urls http://etcd_1:2379 -listen-peer-urls http://@PEER -pre-vote=1
                -initial-advertise-peer-urls http://@PEER -initial-cluster etcd-1=http://@PEER
                """, "");

        private final String scheme;
        private final String variables;
        private final String flags;
        private final String file;

        Configuration(String scheme, String variables, String flags, String file) {
            this.scheme = scheme;
            this.variables = variables;
            this.flags = flags;
            this.file = file;
        }
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void clientsSeeTheSame(Configuration configuration) throws IOException {
        List<Integer> ports = List.of(StoreProcess.freePort(), StoreProcess.freePort(), StoreProcess.freePort());
        UnaryOperator<String> filled = text -> text.replace("@CLIENT", "127.0.0.1:" + ports.get(0))
                .replace("@PEER", "127.0.0.1:" + ports.get(1))
                .replace("@METRICS", "127.0.0.1:" + ports.get(2));

        Map<String, String> ofEtcd = observe(TestedServer.etcd(), configuration, filled);

        assertThat(ofEtcd).containsEntry("get", "0 k\nv\n");
        assertThat(observe(TestedServer.mandate(), configuration, filled)).isEqualTo(ofEtcd);
    }

    private Map<String, String> observe(ServerBinary server, Configuration configuration, UnaryOperator<String> filled)
            throws IOException {
        Path home = Files.createDirectory(directory.resolve(server.kind().name()));
        CertifiedKey authority = CertifiedKey.selfSigned("ca", List.of());
        authority.writeCertificate(home.resolve("ca.pem"));
        authority.issue("node", List.of("127.0.0.1")).write(home.resolve("node.pem"));
        Files.writeString(home.resolve("etcd.yaml"), filled.apply(configuration.file));
        List<String> command = new ArrayList<>(words(filled.apply("env " + configuration.variables)));
        command.addAll(server.command());
        command.addAll(words(filled.apply(configuration.flags)));
        String url = filled.apply(configuration.scheme + "://@CLIENT");
        String etcdctl = ExternalTool.ETCDCTL_3_5.path() + " --endpoints " + url
                + " --cacert ca.pem --cert node.pem --key node.pem --command-timeout 30s ";
        String curl = "curl -s --noproxy * -m 30 -o /dev/null -w %{http_code} --cacert ca.pem ";
        try (ServerProcess process = ServerProcess.start("node", command, home, home.resolve("log"))) {
            process.awaitReadyLine(START);
            holdsWithin(START, () -> run(home, etcdctl + "put k v").startsWith("0"));
            Map<String, String> seen = new LinkedHashMap<>();
            seen.put("get", run(home, etcdctl + "get k"));
            if (configuration == Configuration.COMPOSE) {
                seen.put(
                        "by a socket",
                        run(home, ExternalTool.ETCDCTL_3_5.path() + " --endpoints unix://etcd.sock:0 get k"));
                assertThat(seen).containsEntry("by a socket", "0 k\nv\n");
            }
            seen.put("members", run(home, etcdctl + "member list").replaceFirst("^0 \\p{XDigit}+", ""));
            seen.put("without a certificate", output(run(home, curl + url + "/version")));
            for (String path : List.of("/livez", "/readyz", "/health", "/metrics", "/v3/kv/range -d {}")) {
                seen.put(path, output(run(home, curl + filled.apply("http://@METRICS") + path)));
            }
            return seen;
        }
    }

    private static List<String> words(String text) {
        return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }

    private static String output(String result) {
        return result.substring(result.indexOf(' ') + 1);
    }

    /** The exit code, a blank, and the output. */
    private static String run(Path home, String line) {
        try {
            Process process = new ProcessBuilder(words(line))
                    .directory(home.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.onExit().join().exitValue() + " " + output;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
