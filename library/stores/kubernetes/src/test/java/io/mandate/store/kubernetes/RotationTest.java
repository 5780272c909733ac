package io.mandate.store.kubernetes;

import static io.mandate.store.kubernetes.Kubeconfigs.PLUGIN;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.support.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Credentials expire and are replaced under a running store. */
@Tag("servers")
class RotationTest {
    @AutoClose
    private final FakeCluster cluster = new FakeCluster();

    private final Kubeconfigs files;

    RotationTest(@TempDir Path directory) throws IOException {
        this.files = new Kubeconfigs(directory);
        files.file("ca.crt", TestFiles.AUTHORITY);
    }

    private static <A> A soon(CompletionStage<A> answer) throws Exception {
        return answer.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private Path write(String user) throws IOException {
        return files.write("server: 'https://127.0.0.1:" + cluster.port() + "', certificate-authority: ca.crt", user);
    }

    /** The server knows only the first credential before the rotation, and only the second one after it. */
    private void assertNoRenewalFails(KubernetesOptions options, String first, Callable<?> rotation, String second)
            throws Exception {
        cluster.accept(first::equals);
        try (LeaseStore store = KubernetesStore.connect(options)) {
            long lease = soon(store.grant(300_000)).leaseId();

            rotation.call();
            cluster.accept(second::equals);

            assertThat(soon(store.renew(lease))).isPresent();
        }
    }

    @Test
    void aPluginIsRunAgainWhenItsTokenIsRefused() throws Exception {
        files.plugin("{\"token\": \"first\", \"expirationTimestamp\": \"2999-01-01T00:00:00Z\"}");
        write(PLUGIN + "}");

        assertNoRenewalFails(files.options(), "first", () -> files.file("status", "{\"token\":\"second\"}"), "second");
    }

    @Test
    void alsoIfTheApplicationHasReplacedTheAuthority() throws Exception {
        files.plugin("{\"token\": \"first\"}");
        write(PLUGIN + "}");

        assertNoRenewalFails(
                files.options().withAuthority(TestFiles.AUTHORITY),
                "first",
                () -> files.file("status", "{\"token\":\"second\"}"),
                "second");
    }

    @Test
    void aPluginsNextCertificateGetsNewConnections() throws Exception {
        files.plugin(status(TestFiles.CLIENT, TestFiles.CLIENT_KEY));
        write(PLUGIN + "}");

        assertNoRenewalFails(
                files.options(),
                "CN=test client,O=mandate",
                () -> files.file("status", status(TestFiles.SERVER, TestFiles.SERVER_KEY)),
                "CN=test server");
    }

    private static String status(String certificate, String key) {
        return Json.write(Map.of("clientCertificateData", certificate, "clientKeyData", key));
    }

    @Test
    void theFileOfATokenIsReadAgain() throws Exception {
        files.file("token", "first");
        write("tokenFile: token");

        assertNoRenewalFails(files.options(), "first", () -> files.file("token", "second"), "second");
    }

    @Test
    void theFileOfACertificateIsReadAgain() throws Exception {
        files.file("user.pem", TestFiles.CLIENT + TestFiles.CLIENT_KEY);
        write("client-certificate: user.pem, client-key: user.pem");

        assertNoRenewalFails(
                files.options(),
                "CN=test client,O=mandate",
                () -> files.file("user.pem", TestFiles.SERVER + TestFiles.SERVER_KEY),
                "CN=test server");
    }

    @Test
    void aLoginMayWriteAnotherTokenIntoTheKubeconfig() throws Exception {
        write("token: first");

        assertNoRenewalFails(files.options(), "first", () -> write("token: second"), "second");
    }

    @Test
    void theTokenOfAnotherServerIsNotTaken() throws Exception {
        write("token: first");
        KubernetesOptions options = files.options();

        files.write("server: 'https://127.0.0.1:1'", "token: foreign");

        assertThat(options.token().get()).isEqualTo("first");
    }

    @Test
    void aPodLearnsOfAnotherAuthority() throws Exception {
        files.file("namespace", "default");
        files.file("token", "first");
        files.file("ca.crt", TestFiles.CLIENT);
        cluster.accept("first"::equals);
        Pod pod = new Pod(
                Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "" + cluster.port()),
                files.directory());
        try (LeaseStore store = KubernetesStore.connect(pod.options().withTimeout(Duration.ofSeconds(30)))) {
            assertThatThrownBy(() -> soon(store.read("key"))).hasMessageContaining("certificate of the CA");

            files.file("ca.crt", TestFiles.AUTHORITY);

            eventually(
                    "the server is trusted",
                    Duration.ofSeconds(50),
                    () -> soon(store.read("key").handle((entry, failure) -> failure == null)),
                    trusted -> trusted);
        }
    }

    /** Each token is its own end. The plugin takes longer than a request may. */
    @Test
    @Tag("long")
    void aTermOutlastsManyTokensOfASlowPlugin() throws Exception {
        files.script("plugin", """
                sleep 1.5; echo >>"$0.runs"; end=$(($(date +%s) + 8))
                printf '{"status":{"token":"%s","expirationTimestamp":"%s"}}' $end $(date -u -d @$end +%FT%TZ)
                """);
        write(PLUGIN + "}");
        cluster.accept(token -> Instant.now().getEpochSecond() < Long.parseLong(token));
        try (LeaseStore store = KubernetesStore.connect(files.options().withTimeout(Duration.ofSeconds(1)));
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(10))
                        .join();
                Leadership leading = soon(election.lead())) {
            eventually(
                    "five tokens were used", () -> Files.size(files.directory().resolve("plugin.runs")) >= 5);

            leading.term().requireValid(Duration.ZERO);
        }
    }
}
