package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DriverConnectionsTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final Semaphore logins = new Semaphore(2);

    @AutoClose
    private final DriverConnections connections = new DriverConnections(this::login, nowNanos::get);

    private Connection login() throws SQLException {
        logins.acquireUninterruptibly();
        return DriverManager.getConnection("jdbc:h2:mem:");
    }

    @Test
    void anOldConnectionServesUntilThereIsANewOne() throws SQLException {
        Connection old = connections.take();
        connections.giveBack(old);
        logins.drainPermits();
        nowNanos.addAndGet(DriverConnections.AGE_NANOS_MAX);
        assertThat(connections.take()).isSameAs(old);
        connections.giveBack(old);

        logins.release();

        eventually("the old one is closed", old::isClosed);
        assertThat(connections.take().isClosed()).isFalse();
    }

    @Test
    void idleConnectionsGoWithOneThatLedToTheWrongServer() throws SQLException {
        Connection idle = connections.take();
        Connection wrong = connections.take();
        connections.giveBack(idle);

        connections.discard(wrong);

        assertThat(wrong.isClosed()).isTrue();
        assertThat(idle.isClosed()).isTrue();
    }

    @Test
    void aDriverThatHangsDoesNotKeepAStoreFromClosing() throws SQLException {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        DriverConnections hanging =
                new DriverConnections(() -> Fake.connection((self, method, arguments) -> closed.join()));
        hanging.giveBack(hanging.take());

        hanging.close();

        closed.complete(true);
    }

    @Test
    @Tag("servers")
    void aLoginToASilentServerEnds() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/app?sslmode=disable";

            assertThatThrownBy(Login.at(url, new Properties(), Duration.ofMillis(50))::open)
                    .hasStackTraceContaining("timed out");
        }
    }
}
