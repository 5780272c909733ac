package io.mandate.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.fixtures.Ensemble;
import io.mandate.testkit.StoreProcess;
import io.mandate.testkit.internal.tools.Answers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server with TLS, where clients are known by their certificate, or by SASL. */
@Tag("servers")
@Timeout(120)
class SecureServerTest {
    private static final String PASSWORD = "password";

    @TempDir
    private static Path directory;

    private static Ensemble server;
    private static int securePort;

    @BeforeAll
    static void start() throws Exception {
        // Certificates signed by themselves: each side trusts the other's.
        keytool("-genkeypair -keystore server.p12 -alias server -dname CN=server -keyalg EC -ext san=dns:localhost");
        keytool("-genkeypair -keystore client.p12 -alias client -dname CN=client -keyalg EC");
        for (String side : List.of("server", "client")) {
            String certificate = " -alias " + side + " -file " + side + ".crt";
            keytool("-exportcert -keystore " + side + ".p12" + certificate);
            keytool("-importcert -noprompt -keystore " + side + "-trust.p12" + certificate);
        }
        Path logins = Files.writeString(
                directory.resolve("jaas.conf"),
                "Server { " + DigestLoginModule.class.getName() + " required user_app=\"" + PASSWORD + "\"; };");
        securePort = StoreProcess.freePort();
        server = Ensemble.start(
                1,
                List.of(
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "secureClientPort=" + securePort,
                        "secureClientPortAddress=127.0.0.1",
                        "ssl.keyStore.location=" + directory.resolve("server.p12"),
                        "ssl.keyStore.password=" + PASSWORD,
                        "ssl.trustStore.location=" + directory.resolve("client-trust.p12"),
                        "ssl.trustStore.password=" + PASSWORD,
                        "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                        "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider"),
                List.of("-Djava.security.auth.login.config=" + logins, "-Dzookeeper.fips-mode=false"));
    }

    @AfterAll
    static void stop() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    private static void keytool(String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of((arguments + " -storepass " + PASSWORD).split(" ")));
        Process keytool = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
    }

    private static ZooKeeperOptions secure() {
        return ZooKeeperOptions.of("localhost:" + securePort)
                .withClientProperty("zookeeper.client.secure", "true")
                .withClientProperty(
                        "zookeeper.ssl.trustStore.location",
                        directory.resolve("server-trust.p12").toString())
                .withClientProperty("zookeeper.ssl.trustStore.password", PASSWORD);
    }

    private static ZooKeeperOptions withCertificate() {
        return secure().withClientProperty(
                        "zookeeper.ssl.keyStore.location",
                        directory.resolve("client.p12").toString())
                .withClientProperty("zookeeper.ssl.keyStore.password", PASSWORD);
    }

    @Test
    void recordsBelongToTheCertificateThatCreatedThem() {
        try (LeaseStore store = ZooKeeperStore.connect(
                        withCertificate().withRoot("/tls").withCreatorOnly());
                LeaseStore plain = ZooKeeperStore.connect(
                        ZooKeeperOptions.of(server.addresses()).withRoot("/tls").withTimeout(Duration.ofSeconds(20)))) {
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));

            assertThat(Answers.await(() -> store.read("k"))).isPresent();
            assertThatThrownBy(() -> plain.read("k").toCompletableFuture().join())
                    .hasCauseInstanceOf(StoreException.class)
                    .hasMessageContaining("does not allow");
        }
    }

    @Test
    void aCertificateThatTheServersRefuseIsReplacedWithoutARestart() throws Exception {
        Path keys = Files.copy(directory.resolve("server.p12"), directory.resolve("replaced.p12"));
        try (LeaseStore store = ZooKeeperStore.connect(withCertificate()
                .withClientProperty("zookeeper.ssl.keyStore.location", keys.toString())
                .withRoot("/replaced"))) {
            assertThatThrownBy(() -> store.read("k").toCompletableFuture().join())
                    .hasCauseInstanceOf(StoreException.class);

            Files.write(keys, Files.readAllBytes(directory.resolve("client.p12")));

            assertThat(Answers.await(() -> store.read("k"))).isEmpty();
        }
    }

    /** A section of JAAS that other clients in this JVM do not use. */
    private static ZooKeeperOptions withSasl(String password) {
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
                return name.equals("MandateTest")
                        ? new AppConfigurationEntry[] {
                            new AppConfigurationEntry(
                                    DigestLoginModule.class.getName(),
                                    LoginModuleControlFlag.REQUIRED,
                                    Map.of("username", "app", "password", password))
                        }
                        : null;
            }
        });
        return ZooKeeperOptions.of(server.addresses())
                .withRoot("/sasl")
                .withCreatorOnly()
                .withClientProperty("zookeeper.sasl.clientconfig", "MandateTest")
                .withClientProperty("zookeeper.fips-mode", "false");
    }

    @Test
    void recordsBelongToTheSaslUserThatCreatedThem() {
        try (LeaseStore store = ZooKeeperStore.connect(withSasl(PASSWORD));
                LeaseStore plain = ZooKeeperStore.connect(ZooKeeperOptions.of(server.addresses())
                        .withRoot("/sasl")
                        .withTimeout(Duration.ofSeconds(20)))) {
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));

            assertThatThrownBy(() -> plain.read("k").toCompletableFuture().join())
                    .hasCauseInstanceOf(StoreException.class)
                    .hasMessageContaining("does not allow");
        }
    }

    @Test
    void aRefusedLoginIsTold() {
        try (LeaseStore store = ZooKeeperStore.connect(withSasl("wrong").withTimeout(Duration.ofSeconds(20)))) {
            assertThatThrownBy(() -> store.read("k").toCompletableFuture().join())
                    .hasCauseInstanceOf(StoreException.class)
                    .hasMessageContaining("login");
        }
    }
}
