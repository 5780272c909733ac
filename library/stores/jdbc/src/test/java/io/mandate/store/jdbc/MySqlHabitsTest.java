package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.jdbc.SqlStates;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The errors and the clock of MySQL and MariaDB, as each of the two drivers reports them. */
@Tag("servers")
class MySqlHabitsTest {
    static List<String> drivers() {
        String url = Server.MARIADB.url();
        return List.of(url, url.replace("jdbc:mariadb", "jdbc:mysql").replace("=disable", "=DISABLED"));
    }

    private static Connection withOneRow(String url, String setting) throws SQLException {
        Server.execute(
                url, "CREATE OR REPLACE TABLE habit (id INT PRIMARY KEY, n INT)", "INSERT INTO habit VALUES (1, 0)");
        Connection connection = DriverManager.getConnection(url + "&sessionVariables=" + setting);
        connection.setAutoCommit(false);
        return connection;
    }

    private static void assertState(String state, ThrowingCallable statement) {
        assertThatThrownBy(statement)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        failure -> assertThat(SqlStates.of(failure)).isEqualTo(state));
    }

    @ParameterizedTest
    @MethodSource("drivers")
    void aRowThatIsNewerThanTheSnapshotIsAConflict(String url) throws SQLException {
        try (Connection reader = withOneRow(url, "innodb_snapshot_isolation=ON")) {
            Queries.text(reader, "SELECT n FROM habit");
            Server.execute(url, "UPDATE habit SET n = 1");

            assertState("40001", () -> Queries.execute(reader, "UPDATE habit SET n = 2"));
        }
    }

    @ParameterizedTest
    @MethodSource("drivers")
    void aLockWaitTimeoutIsATimeoutUnlessTheDriverCallsItAConflict(String url) throws SQLException {
        try (Connection waiter = withOneRow(url, "innodb_lock_wait_timeout=0");
                Statement statement = waiter.createStatement();
                Connection holder = DriverManager.getConnection(url)) {
            holder.setAutoCommit(false);
            Queries.execute(holder, "UPDATE habit SET n = 1");

            String state = url.startsWith("jdbc:mysql") ? "40001" : "HYT00";
            assertState(state, () -> statement.execute("UPDATE habit SET n = 2"));
            statement.addBatch("UPDATE habit SET n = 2");
            assertState(state, statement::executeBatch);
        }
    }

    @Test
    void aDeadlockOfSqlServerHasTheSameCodeAndStaysAConflict() {
        assertThat(SqlStates.of(new SQLException("from a driver that is not known", "40001", 1205)))
                .isEqualTo("40001");
    }

    @ParameterizedTest
    @MethodSource("drivers")
    void theZoneOfTheSessionDoesNotMoveTheClock(String url) throws SQLException {
        String resource = url.substring(0, url.indexOf("://"));
        JdbcGuard guard = JdbcGuard.on(Fake.source(() -> {
                    Connection connection = DriverManager.getConnection(url);
                    Queries.execute(connection, "SET time_zone = '-11:30'");
                    return connection;
                }))
                .resource(resource)
                .build();
        guard.createTables();

        guard.once(term(1), "a", connection -> "");

        DialectGuardConformance.assertRecordedNow(
                Server.text(url, "SELECT recorded_millis FROM mandate_operation WHERE resource = '" + resource + "'"));
    }
}
