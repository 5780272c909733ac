package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The server changes the store's password and ends its sessions, and the term goes on. */
@Timeout(120)
class RotationTest {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(10));

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();
    private final String administrator = url + ";DB_CLOSE_DELAY=-1";
    private final Path file;

    RotationTest(@TempDir Path directory) throws SQLException {
        file = directory.resolve("password");
        Server.execute(administrator, "CREATE USER app PASSWORD 'first' ADMIN");
    }

    private LeaseStore byFile(Map<String, String> environment) {
        return new JdbcStoreProvider().open(url + ";USER=app", new Properties(), OPTIONS, environment, null);
    }

    private LeaseStore byFile() {
        return byFile(Map.of("MANDATE_JDBC_PASSWORD_FILE", file.toString()));
    }

    private void assertTermOutlives(LeaseStore store, Callable<?> rotation) throws Exception {
        try (store;
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(9))
                        .join()) {
            election.runWhileLeading(term -> {
                Server.execute(administrator, "ALTER USER app SET PASSWORD 'second'");
                rotation.call();
                Server.execute(
                        administrator,
                        "SELECT ABORT_SESSION(session_id) FROM information_schema.sessions WHERE user_name = 'APP'");
                String leases = "SELECT LISTAGG(version) FROM mandate WHERE name LIKE 'lease%'";
                String before = Server.text(administrator, leases);

                eventually("a renewal", () -> Server.text(administrator, leases), now -> !now.equals(before));

                term.requireValid(Duration.ZERO);
            });
        }
    }

    @Test
    void aPasswordFileIsReadAtEachLogin() throws Exception {
        Files.writeString(file, "first\r\n");

        assertTermOutlives(byFile(), () -> Files.writeString(file, "\uFEFFsecond"));
    }

    @Test
    void aPoolIsAskedForItsPasswordAtEachLogin() throws Exception {
        try (HikariDataSource pool = Server.pool(url)) {
            pool.setUsername("app");
            pool.setPassword("first");

            assertTermOutlives(JdbcStore.on(pool, OPTIONS), () -> {
                pool.getHikariConfigMXBean().setPassword("second");
                return "";
            });
        }
    }

    /** As one that fetches a token of IAM. */
    @Test
    void aDataSourceMayHaveAnotherPasswordForEachConnection() throws Exception {
        AtomicReference<String> token = new AtomicReference<>("first");

        assertTermOutlives(
                JdbcStore.borrowing(Fake.source(() -> DriverManager.getConnection(url, "app", token.get())), OPTIONS),
                () -> token.getAndSet("second"));
    }

    @Test
    void aFileThatIsGoneCostsNoConnectionThatIsOpen() throws Exception {
        Files.writeString(file, "first");
        DriverConnections connections = new DriverConnections(
                new PasswordFile(file).login(url + ";USER=app", new Properties(), OPTIONS.timeout()));
        try (connections) {
            connections.giveBack(connections.take());
            Files.delete(file);

            assertThat(connections.take().isValid(10)).isTrue();
            assertThatThrownBy(connections::take)
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining(file.toString());
        }
    }

    @Test
    void aFileWithoutAPasswordIsRefusedAtOnce() throws IOException {
        assertThatThrownBy(this::byFile).hasMessageContainingAll(file.toString(), "cannot be read");
        Files.writeString(file, "\nfirst");
        assertThatThrownBy(this::byFile).hasMessageContaining("empty first line");
        Files.writeString(file, "fïrst", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(this::byFile).hasMessageContaining("not UTF-8");
        Files.writeString(file, "x".repeat(65_537));
        assertThatThrownBy(this::byFile).hasMessageContaining("more than 65536 bytes");
        assertThatThrownBy(() -> byFile(Map.of("MANDATE_JDBC_PASSWORD_FILE", "f", "MANDATE_JDBC_PASSWORD", "p")))
                .hasMessageContaining("both set");
    }
}
