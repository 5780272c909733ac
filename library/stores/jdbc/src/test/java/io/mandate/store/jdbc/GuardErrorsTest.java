package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.jdbc.RowCount;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the guard makes of errors whose SQLState says little, and of other habits of a {@link StandIn}. */
class GuardErrorsTest {
    private static JdbcGuard guard(DataSource database) {
        JdbcGuard guard = JdbcGuard.on(database)
                .resource("invoices")
                .lockTimeout(Duration.ofHours(1))
                .build();
        guard.createTables();
        return guard;
    }

    @ParameterizedTest
    @EnumSource(names = {"ORACLE", "SQL_SERVER"})
    void aConflictRunsAgain(StandIn kind) throws SQLException {
        Disguise server = new Disguise(kind);
        JdbcGuard guard = guard(server.source());
        server.failOnceBefore("UPDATE", kind.translated(new SQLException("conflict", "40001")));

        assertThat(guard.once(term(1), "a", connection -> "done")).isEqualTo("done");
    }

    @ParameterizedTest
    @EnumSource(names = {"ORACLE", "SQL_SERVER"})
    void aMissingTableNamesTheRemedy(StandIn kind) throws SQLException {
        JdbcGuard guard =
                JdbcGuard.on(new Disguise(kind).source()).resource("invoices").build();

        assertThatThrownBy(() -> guard.fence(term(1))).hasMessageContaining("call createTables()");
    }

    @Test
    void aTableThatIgnoresCaseDoesNotAnswerWithAnotherOperationsResult() throws SQLException {
        DataSource database = new Disguise(StandIn.SQL_SERVER).source();
        JdbcGuard guard = guard(database);
        try (Connection connection = database.getConnection()) {
            Queries.execute(connection, "ALTER TABLE mandate_operation ALTER COLUMN operation_id NVARCHAR(200)");
        }
        guard.once(term(1), "a", connection -> "of a");

        assertThatThrownBy(() -> guard.once(term(1), "A", connection -> "of A"))
                .hasMessageContainingAll("'A'", "'a'", "binary collation");
    }

    @Test
    void aCommitOfSqlServerWithoutASemicolonLeavesTheOutcomeUnknown() throws SQLException {
        JdbcGuard guard = guard(new Disguise(StandIn.SQL_SERVER).source());

        assertThatThrownBy(() -> guard.update(term(1), connection -> {
                    Queries.execute(connection, "DELETE FROM mandate_operation WHERE token = 0 COMMIT");
                    throw new SQLException("no paper");
                }))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aWaitThatTheDatabaseCutsShortSaysSo(@TempDir Path directory) throws SQLException {
        String url = "jdbc:h2:" + directory.resolve("db") + ";LOCK_TIMEOUT=10";
        JdbcGuard guard = guard(Server.at(url));
        guard.fence(term(1));
        try (Connection holder = Server.at(url).getConnection()) {
            holder.setAutoCommit(false);
            guard.fence(term(1), holder);

            assertThatThrownBy(() -> guard.fence(term(2))).hasMessageContaining("by a limit of its own");
        }
    }

    @Test
    void aWriteWithoutACountIsAFailure() {
        PreparedStatement silent = Fake.of(PreparedStatement.class, (self, method, arguments) -> -1);

        assertThatThrownBy(() -> RowCount.REPORTED.execute(silent)).hasMessageContaining("may have taken effect");
    }
}
