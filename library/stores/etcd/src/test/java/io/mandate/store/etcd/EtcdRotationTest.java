package io.mandate.store.etcd;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.etcdapi.AuthEnableRequest;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthUserAddRequest;
import io.mandate.etcdapi.AuthUserChangePasswordRequest;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.server.tls.CertifiedKey;
import io.mandate.store.etcd.internal.Endpoint;
import io.mandate.testkit.internal.tools.Answers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Credentials for a real etcd that end, or are replaced, while they are in use. */
@Tag("servers")
@Timeout(120)
class EtcdRotationTest {
    private static final Duration TTL = Duration.ofSeconds(6);

    @ParameterizedTest
    @ValueSource(strings = {"simple", "jwt,sign-method=HS256,ttl=2s,priv-key=%s"})
    void aTermOutlivesItsTokensAndItsPassword(String tokens, @TempDir Path directory) throws Exception {
        Path key = Files.writeString(directory.resolve("key"), "s".repeat(32));
        Path password = Files.writeString(directory.resolve("password"), "first");
        try (EtcdProcess etcd = EtcdProcess.start("http", "--bcrypt-cost=4", "--auth-token=" + tokens.formatted(key));
                EtcdStore store = etcd.connect("?user=root&password-file=" + password);
                Election election = Election.on(store).name("billing").ttl(TTL).join();
                Leadership leadership = election.lead().get()) {
            ManagedChannel channel = Endpoint.parse(etcd.url()).channelBuilder().build();
            try {
                AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName("root")
                        .setPassword("first")
                        .build());
                auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build());
                auth.authEnable(AuthEnableRequest.getDefaultInstance());
                Answers.await(() -> store.read("k"));

                auth.withInterceptors(new Login(() -> new EtcdCredentials("root", "first")).forOneMember())
                        .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                                .setName("root")
                                .setPassword("second")
                                .build());
            } finally {
                channel.shutdownNow();
            }
            Files.writeString(password, "second");

            Instant unrenewed = Instant.now().plus(TTL).plusSeconds(2);
            eventually(
                    "renewals after a JWT has ended",
                    () -> leadership.term().deadline().isAfter(unrenewed));
            leadership.term().requireValid(Duration.ZERO);
            assertThat(Answers.await(() -> store.list("billing/", 2)))
                    .singleElement()
                    .matches(entry -> entry.creation() == leadership.term().token());
        }
    }

    @Test
    void aLeaseOutlivesTheCertificateOfItsClient(@TempDir Path directory) throws Exception {
        CertifiedKey first = CertifiedKey.selfSigned("first authority", List.of());
        CertifiedKey second = CertifiedKey.selfSigned("second authority", List.of());
        Path ofServer = first.writeCertificate(directory.resolve("of-server.pem"));
        Path ofClients = first.writeCertificate(directory.resolve("of-clients.pem"));
        Path server = first.issue("server", List.of("127.0.0.1")).write(directory.resolve("server.pem"));
        Path client = first.issue("app", List.of()).write(directory.resolve("client.pem"));
        try (EtcdProcess etcd = EtcdProcess.start(
                        "https",
                        "--cert-file=" + server,
                        "--key-file=" + server,
                        "--client-cert-auth",
                        "--trusted-ca-file=" + ofClients);
                EtcdStore store = etcd.connect("?cacert=" + ofServer + "&cert=" + client + "&key=" + client)) {
            long lease = store.grant(600_000).join().leaseId();

            second.issue("app", List.of()).write(client);
            second.writeCertificate(ofClients);
            etcd.process().kill();
            etcd.process().restart();

            assertThat(Answers.await(() -> store.renew(lease))).isPresent();
        }
    }
}
