package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A failover makes a server read-only, but an administrator may write to it all the same. A store does not. */
@Tag("servers")
class MySqlReadOnlyTest {
    @Test
    void onMariaDb() throws Exception {
        assertRefused(Server.MARIADB);
    }

    @Test
    void onMySql() throws Exception {
        assertRefused(Server.MYSQL);
    }

    private static void assertRefused(Server server) throws Exception {
        // A table of its own, because other tests on this server take the record for one with keys.
        JdbcOptions options = JdbcOptions.DEFAULT.table("read_only_test").timeout(Duration.ofSeconds(30));
        try (JdbcRecords records = JdbcStore.records(server.pool(), options)) {
            String absent = records.read("keys/1").get().version();
            String version =
                    records.compareAndSet("keys/1", absent, "first", "").get().orElseThrow();
            setReadOnly(server, 1);
            try {
                assertThat(records.compareAndSet("keys/1", version, "second", "")
                                .get())
                        .isEmpty();
                assertThat(records.compareAndSet("keys/2", absent, "new", "").get())
                        .isEmpty();
                assertThat(Answers.failureOf(records.read("keys/1"))).contains("read-only");
            } finally {
                setReadOnly(server, 0);
            }
            assertThat(records.compareAndSet("keys/1", version, "second", "").get())
                    .isPresent();
        }
    }

    private static void setReadOnly(Server server, int value) throws SQLException {
        try (Connection connection = server.pool().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL read_only = " + value);
        }
    }
}
