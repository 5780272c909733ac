package io.mandate.store.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.StoreProcess;
import io.mandate.testkit.internal.tools.Answers;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An agent whose certificate is signed by an authority of the cluster, as 'consul tls' creates them. */
@Tag("servers")
@Timeout(120)
class TlsTest {
    @TempDir
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // Set before the cluster starts.
    private static URI agent;

    @RegisterExtension
    static final ConsulCluster CLUSTER = new ConsulCluster(1, TlsTest::createCertificates);

    /** Returns the settings that name them. */
    private static String createCertificates() throws Exception {
        consul("tls", "ca", "create");
        consul("tls", "cert", "create", "-server");
        int port = StoreProcess.freePort();
        agent = URI.create("https://localhost:" + port);
        return """
                ports { https = %d }
                ca_file = "%2$s/consul-agent-ca.pem"
                cert_file = "%2$s/dc1-server-consul-0.pem"
                key_file = "%2$s/dc1-server-consul-0-key.pem"
                """.formatted(port, directory);
    }

    private static void consul(String... arguments) throws Exception {
        String[] command = new String[arguments.length + 1];
        command[0] = ExternalTool.CONSUL.path().toString();
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        assertThat(new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
    }

    private static SSLContext trusting(Path authority) throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null);
        try (InputStream pem = Files.newInputStream(authority)) {
            trusted.setCertificateEntry(
                    "consul", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    @Test
    void anAgentIsTrustedByTheAuthorityOfItsCluster() throws Exception {
        ConsulOptions options = ConsulOptions.of(agent).withTimeout(Duration.ofSeconds(20));
        try (LeaseStore store =
                        ConsulStore.connect(options.withTls(trusting(directory.resolve("consul-agent-ca.pem"))));
                LeaseStore distrustful = ConsulStore.connect(options)) {
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));

            assertThatThrownBy(() -> distrustful.read("k").toCompletableFuture().join())
                    .hasCauseInstanceOf(StoreException.class)
                    .hasMessageContainingAll("cannot be reached", "the certificates of this cluster");
        }
    }
}
