package io.mandate.verify.clients;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.TermEnd;
import io.mandate.fixtures.ExternalTool;
import io.mandate.server.tls.CertifiedKey;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdSecurity;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.verify.process.ClusterCertificates;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** jetcd, etcdctl, curl and the election library on three nodes with mutual TLS and users. */
@Tag("servers")
@Tag("rehearsal")
@Timeout(600)
class SecuredClusterTest {
    private static final long ANSWER_SECONDS_MAX = 30;
    private static final ByteSequence KEY = ByteSequence.from("app/key", StandardCharsets.UTF_8);

    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;
    private static ClusterCertificates certificates;
    private static Etcdctl etcdctl;

    @BeforeAll
    static void start() throws IOException {
        Path program = ExternalTool.ETCDCTL_3_5.path();
        cluster = ProcessCluster.of(
                        TestedServer.mandate().withMutualTls(),
                        3,
                        directory,
                        "--bcrypt-cost=4",
                        "--election-timeout=3000")
                .start();
        certificates = cluster.certificates();
        certificates.issue("host");
        etcdctl = new Etcdctl(program, cluster);
        etcdctl.useEndpoint(String.join(",", cluster.clientUrls()));
        for (String line : List.of(
                "user add root:secret",
                "user add app:pw",
                "role add app",
                "role grant-permission app readwrite app --prefix",
                "user grant-role app app",
                "auth enable")) {
            assertThat(etcdctl(line).exitCode()).as(line).isZero();
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** With a certificate that is no user's. */
    private static Etcdctl.Output etcdctl(String line) {
        return etcdctl.run(
                "", List.of(("--cacert authority.pem --cert host.pem --key host.pem " + line).split(" ", -1)));
    }

    private static String curl(int node, String certificate, String path, String body, String header)
            throws IOException {
        Process curl = new ProcessBuilder(
                        ExternalTool.CURL.path().toString(),
                        "-sS",
                        "--noproxy",
                        "*",
                        "--max-time",
                        "30",
                        "--cacert",
                        "authority.pem",
                        "--cert",
                        certificate + ".pem",
                        "-H",
                        header,
                        "-d",
                        body,
                        cluster.node(node).clientUrl() + "/v3/" + path)
                .directory(cluster.directory().toFile())
                .redirectErrorStream(true)
                .start();
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static Client jetcd() {
        return Client.builder()
                .endpoints(cluster.clientUrls().toArray(String[]::new))
                .authority("127.0.0.1")
                .sslContext(certificates.forGrpc("host"))
                .user(ByteSequence.from("app", StandardCharsets.UTF_8))
                .password(ByteSequence.from("pw", StandardCharsets.UTF_8))
                .build();
    }

    @Test
    void allClientsGoOnWithTheirTokensWhenTheLeaderIsKilled() throws Exception {
        int leader = cluster.awaitLeader();
        int survivor = (leader + 1) % 3;
        String login =
                curl(leader, "host", "auth/authenticate", "{\"name\":\"app\",\"password\":\"pw\"}", "Accept: */*");
        String token = "Authorization: "
                + JsonParser.parseString(login).getAsJsonObject().get("token").getAsString();
        EtcdSecurity security =
                EtcdSecurity.NONE.withSslContext(certificates.context("host")).withCredentials("app", "pw");
        try (Client jetcd = jetcd();
                EtcdStore store = EtcdStore.connect(EtcdOptions.of(List.of(
                                cluster.node(leader).endpoint(),
                                cluster.node(survivor).endpoint()))
                        .withSecurity(security));
                Election election = Election.on(store)
                        .name("app-election")
                        .ttl(Duration.ofSeconds(60))
                        .join()) {
            Leadership before = election.lead().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            jetcd.getKVClient().put(KEY, KEY).get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);

            cluster.node(leader).kill9();

            eventually(
                    "jetcd's write",
                    () -> jetcd.getKVClient()
                            .put(KEY, KEY)
                            .handle((put, failed) -> failed == null)
                            .get());
            assertThat(etcdctl("--user app:pw get app/key").stdout()).contains("app/key");
            assertThat(curl(survivor, "host", "kv/range", "{\"key\":\"YXBwL2tleQ==\"}", token))
                    .contains("\"count\":\"1\"");
            assertThat(curl(survivor, "host", "kv/range", "{\"key\":\"eg==\"}", token))
                    .contains("permission denied");
            before.release().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            assertThat(before.term().ended().join()).isEqualTo(TermEnd.RESIGNED);
            try (Leadership after = election.lead().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)) {
                assertThat(after.term().token()).isGreaterThan(before.term().token());
            }
        } finally {
            cluster.restartAll();
        }
    }

    @Test
    void aCertificateNamesItsUserButNotForAWebPageAndNotOnceItIsRevoked() throws IOException {
        CertifiedKey app = certificates.issue("app");
        String own = "{\"name\":\"app\"}";
        assertThat(curl(0, "app", "auth/user/get", own, "Accept: */*")).contains("\"roles\":[\"app\"]");
        assertThat(curl(0, "app", "auth/user/get", own, "Origin: https://page.example"))
                .contains("user name is empty");

        assertThat(curl(
                        0,
                        "app",
                        "auth/user/get",
                        own,
                        "Origin: " + cluster.node(0).clientUrl()))
                .as("the node's own console")
                .contains("\"roles\":[\"app\"]");

        certificates.revoke(app);

        eventually(
                "the refusal",
                () -> curl(0, "app", "auth/user/get", own, "Accept: */*"),
                said -> said.startsWith("curl:"));
        assertThat(curl(0, "root", "auth/user/get", own, "Accept: */*")).contains("roles");
    }

    @Test
    void noRequestFailsWhileCertificatesAreExchanged() throws Exception {
        AtomicBoolean exchanging = new AtomicBoolean(true);
        AtomicLong written = new AtomicLong();
        List<CompletableFuture<Void>> writers = cluster.nodes().stream()
                .map(node -> CompletableFuture.runAsync(
                        () -> {
                            while (exchanging.get()) {
                                NodeClient.put(node, "load", "v");
                                written.incrementAndGet();
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();
        try {
            for (int round = 0; round < 3; round++) {
                X509Certificate renewed = certificates.renewNodes().certificate();
                for (ClusterNode node : cluster.nodes()) {
                    eventually(
                            "the new certificate",
                            () -> renewed.equals(presentedAt(node.clientUrl()))
                                    && renewed.equals(presentedAt(node.peerUrl())));
                }
            }
        } finally {
            exchanging.set(false);
        }
        writers.forEach(CompletableFuture::join);
        System.out.println(written + " writes during three exchanges of all certificates, none failed");
        assertThat(written).hasPositiveValue();
    }

    private static Object presentedAt(String url) throws IOException {
        try (SSLSocket socket = (SSLSocket) certificates
                .context("root")
                .getSocketFactory()
                .createSocket("127.0.0.1", URI.create(url).getPort())) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
