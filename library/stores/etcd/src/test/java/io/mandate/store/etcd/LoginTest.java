package io.mandate.store.etcd;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.etcdapi.AuthEnableRequest;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthUserAddRequest;
import io.mandate.etcdapi.AuthUserChangePasswordRequest;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.server.auth.AuthOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
@Timeout(120)
@SuppressWarnings("NullAway.Init") // each test starts the node that it needs
class LoginTest {
    private volatile String password = "first";
    private final AtomicInteger logins = new AtomicInteger();

    @TempDir
    private Path directory;

    @AutoClose
    private EmbeddedNode node;

    @AutoClose("shutdownNow")
    private ManagedChannel channel;

    private void start(boolean jwt, Duration ttl) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "s".repeat(32));
        node = new EmbeddedNode(
                1, new AuthOptions(ttl, jwt ? new AuthOptions.Jwt("HS256", secret, null) : null, 4, false, null));
        channel = node.channel();
    }

    private void enable() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword(password)
                .build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private void endAllTokens() {
        String next = password + "+";
        AuthGrpc.newBlockingStub(channel)
                .withInterceptors(new Login(() -> new EtcdCredentials("root", password)).forOneMember())
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName("root")
                        .setPassword(next)
                        .build());
        password = next;
    }

    private EtcdStore connect() {
        return EtcdStore.connect(EtcdOptions.ofAddress(node.address())
                .withRequestTimeout(Duration.ofSeconds(30))
                .withSecurity(EtcdSecurity.NONE.withCredentials(() -> {
                    logins.incrementAndGet();
                    return new EtcdCredentials("root", password);
                })));
    }

    @ParameterizedTest(name = "JWT: {0}")
    @ValueSource(booleans = {false, true})
    void noRenewalOrRequestFailsWhenAuthenticationBeginsOrTokensEnd(boolean jwt) throws Exception {
        start(jwt, Duration.ofMinutes(5));
        try (EtcdStore store = connect()) {
            long lease = store.grant(600_000).join().leaseId();
            for (Runnable change : List.<Runnable>of(() -> {}, this::enable, this::endAllTokens)) {
                change.run();
                assertThat(store.renew(lease).join()).isPresent();
            }
            endAllTokens();
            assertThat(store.read("k").join()).isEmpty();
            assertThat(logins).hasValue(4);

            for (int i = 0; i < 2; i++) {
                CountDownLatch created = new CountDownLatch(1);
                store.watch("k" + i, created::countDown);
                created.await();
                endAllTokens();
            }
        }
    }

    @Test
    @Tag("servers")
    void aTermOutlivesItsTokens() throws Exception {
        start(true, Duration.ofSeconds(2));
        enable();
        try (EtcdStore store = connect();
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(6))
                        .join();
                Leadership leadership = election.lead().get()) {
            Term term = leadership.term();
            Instant firstDeadline = term.deadline();
            eventually("more than a TTL", () -> Instant.now().isAfter(firstDeadline));
            term.requireValid(Duration.ZERO);
            assertThat(logins).hasValueGreaterThan(1);
        }
    }

    @Test
    void aClientThatIsRefusedIsToldWhy() throws IOException {
        start(false, Duration.ofMinutes(5));
        enable();
        assertThatThrownBy(node::overTheWire)
                .hasMessageContaining("refuses this client (etcdserver: user name is empty)");
        password = "wrong-password";
        assertThatThrownBy(this::connect)
                .hasMessageContaining("authentication failed")
                .hasMessageNotContaining("wrong-password");
        assertThat(logins).hasValue(1);
        password = "pasted ";
        assertThatThrownBy(this::connect).hasMessageContaining("ends with a space");

        Path file = directory.resolve("password");
        String address = node.address() + "?user=root&password-file=" + file;
        assertThatThrownBy(() -> EtcdStore.connect(address)).hasMessageContaining("there is no such file");
        Files.writeString(file, "first\n");
        EtcdStore.connect(address).close();
        Files.writeString(file, "\uFEFFfirst\r\n");
        EtcdStore.connect(address).close();
    }
}
