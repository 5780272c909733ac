package io.mandate.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.mandate.election.store.StoreException;
import io.mandate.tls.PrivateKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificatesTest {
    private final List<SNIServerName> askedFor = new CopyOnWriteArrayList<>();
    private HttpsServer server;

    /** Takes only clients with a certificate of the CA. */
    @BeforeEach
    void startServer() throws IOException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(
                        Certificates.trusting(TestFiles.AUTHORITY, TestFiles.SERVER, TestFiles.SERVER_KEY)) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters required = getSSLContext().getDefaultSSLParameters();
                        required.setNeedClientAuth(true);
                        required.setSNIMatchers(List.of(new SNIMatcher(StandardConstants.SNI_HOST_NAME) {
                            @Override
                            public boolean matches(SNIServerName name) {
                                return askedFor.add(name);
                            }
                        }));
                        parameters.setSSLParameters(required);
                    }
                });
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private KubernetesOptions options() {
        return KubernetesOptions.of("https://127.0.0.1:" + server.getAddress().getPort(), "default")
                .withTimeout(Duration.ofSeconds(60));
    }

    private static int status(KubernetesOptions options) {
        try (ApiClient client = new ApiClient(options)) {
            return client.send(false, "GET", "/", "").join().status();
        }
    }

    @Test
    void aClientIsKnownByItsCertificate() {
        assertThat(status(options().withAuthority(TestFiles.AUTHORITY, TestFiles.CLIENT, TestFiles.CLIENT_KEY)))
                .isEqualTo(200);
    }

    @Test
    void aClientWithoutItsCertificateIsRefused() {
        assertThatThrownBy(() -> status(options().withAuthority(TestFiles.AUTHORITY)))
                .hasCauseInstanceOf(StoreException.class);
    }

    @Test
    void aServerOfAnotherAuthorityIsNotTrustedAndTheMessageSaysWhatToGive() {
        assertThatThrownBy(() -> status(options()))
                .hasCauseInstanceOf(StoreException.class)
                .hasMessageContaining("certificate of the CA");
    }

    /** The server's certificate is for 127.0.0.1 only. */
    @Test
    void anExpectedNameIsAskedForAndVerifiedInThePlaceOfTheHost() {
        KubernetesOptions byName = KubernetesOptions.of(
                        "https://localhost:" + server.getAddress().getPort(), "default")
                .withTimeout(Duration.ofSeconds(60));
        SSLContext tls = Certificates.trusting(TestFiles.AUTHORITY, TestFiles.CLIENT, TestFiles.CLIENT_KEY);

        assertThat(status(byName.withTls(ClusterTls.expecting("127.0.0.1", tls))))
                .isEqualTo(200);
        assertThatThrownBy(() -> status(byName.withTls(ClusterTls.expecting("api.example", tls))))
                .hasMessageContaining("api.example");
        assertThat(askedFor).containsOnly(new SNIHostName("api.example"));
    }

    @ParameterizedTest
    @CsvSource({"RSA, 1024", "EC, 256", "Ed25519, 255"})
    void keysInPkcs8AreRead(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        PrivateKey key = generator.generateKeyPair().getPrivate();

        assertThat(PrivateKeys.parse(pkcs8(key))).isEqualTo(key);
    }

    private static String pkcs8(PrivateKey key) {
        return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key.getEncoded())
                + "\n-----END PRIVATE KEY-----\n";
    }

    @Test
    void aKeyThatWasCutOffIsRefused() {
        String cut = TestFiles.CLIENT_KEY.replaceAll("(?s)\n[^\n]+\n[^\n]+\n-----END", "\n-----END");

        assertThat(cut).hasSizeLessThan(TestFiles.CLIENT_KEY.length());
        assertThatThrownBy(() -> PrivateKeys.parse(cut))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessageContaining("incomplete");
    }
}
