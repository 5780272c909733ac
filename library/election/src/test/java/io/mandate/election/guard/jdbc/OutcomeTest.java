package io.mandate.election.guard.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mandate.election.Term;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What the caller is told is true: written, not written, or unknown. */
@ParameterizedClass
@EnumSource(Database.class)
@Tag("integration")
@Timeout(120)
class OutcomeTest {
    private static final JdbcRow JOB =
            JdbcRow.of("job").token("fence").version("version").key("id", 1);

    private final Term term = FixedTerm.of(1);
    private final Database database;
    private final DataSource dataSource;
    private final JdbcGuard guard;

    OutcomeTest(Database database) throws SQLException {
        this.database = database;
        this.dataSource = database.empty();
        this.guard = guard(dataSource);
        Database.execute(
                dataSource,
                "CREATE TABLE effect (id INT PRIMARY KEY)",
                "CREATE TABLE job (id INT, state INT NOT NULL, fence BIGINT, version BIGINT)",
                "INSERT INTO job VALUES (1, 0, 0, 0)");
        guard.createTables();
    }

    private static JdbcGuard guard(DataSource over) {
        return JdbcGuard.on(over).resource("invoices").build();
    }

    private static String execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        return "";
    }

    private static String insert(Connection connection, int id) throws SQLException {
        return execute(connection, "INSERT INTO effect VALUES (" + id + ")");
    }

    private long effects() throws SQLException {
        return Database.number(dataSource, "SELECT COUNT(*) FROM effect");
    }

    private static void assertNotWritten(ThrowingCallable write, String why) {
        assertThatThrownBy(write)
                .isExactlyInstanceOf(GuardException.class)
                .hasMessageContaining("nothing was written")
                .hasMessageContaining(why);
    }

    /** Fails after a call or a statement that begins so has taken effect. */
    private DataSource failingAfter(String beginning, Exception failure) {
        return new SpiedDataSource(dataSource, new SpiedDataSource.Spy() {
            @Override
            public void after(String what) throws SQLException {
                if (what.startsWith(beginning)) {
                    if (failure instanceof SQLException checked) {
                        throw checked;
                    }
                    throw (RuntimeException) failure;
                }
            }
        });
    }

    @Test
    void aCaughtErrorThatAbortsTheTransactionFailsTheWriteWhereverItComesFrom() throws SQLException {
        assumeTrue(database == Database.POSTGRESQL);
        List<GuardedWork<Connection, ?>> errors = List.of(
                connection -> insert(connection, 1),
                connection -> {
                    Statement batch = connection.createStatement();
                    batch.addBatch("INSERT INTO effect VALUES (1)");
                    return batch.executeBatch();
                },
                connection -> execute(connection, "SELECT 1; SELECT 1 / 0"),
                OutcomeTest::failWhileFetching,
                OutcomeTest::failInAStream);
        for (GuardedWork<Connection, ?> error : errors) {
            GuardedWork<Connection, String> work = connection -> {
                insert(connection, 1);
                assertThatThrownBy(() -> error.run(connection)).isInstanceOfAny(SQLException.class, IOException.class);
                return "";
            };
            assertNotWritten(() -> guard.update(term, work), "aborted");
            assertNotWritten(() -> guard.once(term, "a", work), "aborted");
        }
        assertThat(effects()).isZero();
    }

    private static boolean failWhileFetching(Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        statement.setFetchSize(1);
        ResultSet rows = statement.executeQuery("SELECT 1 / (2 - n) FROM generate_series(1, 2) n");
        assertThat(rows.next()).isTrue();
        return rows.next();
    }

    private static int failInAStream(Connection connection) throws SQLException, IOException {
        ResultSet row = connection.createStatement().executeQuery("SELECT lo_from_bytea(0, 'abc')");
        row.next();
        InputStream stream = row.getBlob(1).getBinaryStream();
        execute(connection, "SELECT lo_unlink(" + row.getLong(1) + ")");
        return stream.read();
    }

    @Test
    void workThatRecoversFromAnErrorIsWritten() throws SQLException {
        guard.update(term, connection -> {
            insert(connection, 1);
            Savepoint before = connection.setSavepoint();
            execute(connection, "SELECT 1; SELECT 2");
            assertThatThrownBy(() -> insert(connection, 1)).isInstanceOf(SQLException.class);
            if (database == Database.POSTGRESQL) {
                connection.rollback(before);
            }
            return insert(connection, 2);
        });
        assertThat(effects()).isEqualTo(2);
    }

    @Test
    void aFailureAfterAHiddenCommitIsUnknownAndNotRunAgain() throws SQLException {
        AtomicInteger runs = new AtomicInteger();
        assertThatThrownBy(() -> guard.update(term, connection -> {
                    execute(connection, "INSERT INTO effect VALUES (" + runs.incrementAndGet() + "); COMMIT");
                    throw new SQLException("deadlock", "40001");
                }))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(effects()).isOne();
    }

    @Test
    void aFailureAfterStatementsThatCommittedNothingIsNotWritten() throws SQLException {
        assertNotWritten(
                () -> guard.update(term, connection -> {
                    Savepoint before = connection.setSavepoint();
                    execute(connection, "SELECT 1; SELECT 2");
                    connection.rollback(before);
                    insert(connection, 1);
                    return insert(connection, 1);
                }),
                "(");
        assertThat(effects()).isZero();
    }

    @Test
    void aFailedCommitIsUnknownUnlessItsStateProvesARollback() throws SQLException {
        List<Exception> failures = List.of(
                new SQLException("connection is broken", "90067"),
                new SQLException("error during commit", "HY000"),
                new SQLException("disk full", "53100"),
                new SQLException("completion unknown", "40003"),
                new IllegalStateException("the pool was closed"));
        AtomicInteger ids = new AtomicInteger();
        for (Exception failure : failures) {
            assertThatThrownBy(() -> guard(failingAfter("commit", failure))
                            .update(term, connection -> insert(connection, ids.incrementAndGet())))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasCause(failure);
        }
        assertThat(effects()).isEqualTo(failures.size());
    }

    @Test
    void aCommitThatADeferredConstraintRefusesIsNotWritten() throws SQLException {
        assumeTrue(database == Database.POSTGRESQL);
        Database.execute(dataSource, "CREATE TABLE line (effect INT REFERENCES effect DEFERRABLE INITIALLY DEFERRED)");
        assertNotWritten(
                () -> guard.update(term, connection -> execute(connection, "INSERT INTO line VALUES (7)")),
                "foreign key");
    }

    @Test
    void aConnectionThatCannotBeClosedDoesNotFailACommittedWrite() throws SQLException {
        guard(failingAfter("close", new SQLException("closed", "08003")))
                .update(term, connection -> insert(connection, 1));
        assertThat(effects()).isOne();
    }

    @Test
    void aRowInAutoCommitIsUnknownUnlessTheDatabaseRefusedIt() throws SQLException {
        try (Connection broken =
                failingAfter("UPDATE", new SQLException("broken", "90067")).getConnection()) {
            assertThatThrownBy(() -> JOB.update(term, broken, Map.of("state", 1)))
                    .isInstanceOf(OutcomeUnknownException.class);
            assertThatThrownBy(() -> JOB.update(term, broken, Collections.singletonMap("state", null)))
                    .isInstanceOf(SQLException.class);
        }
        assertThat(Database.number(dataSource, "SELECT state FROM job")).isOne();
    }

    /** The other writer has the same token, and brings the row as far as the lost transaction had. */
    @Test
    void aCallersTransactionThatWasRolledBackIsNotConfirmed() throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            connection.setAutoCommit(false);
            FencedTransaction fenced = guard.enter(term, connection);
            connection.rollback();
            guard.fence(term);
            assertThatThrownBy(fenced::confirm).isInstanceOf(OutcomeUnknownException.class);
            connection.rollback();

            assertThatThrownBy(() -> guard.once(term, connection, "a", same -> {
                        same.rollback();
                        return insert(same, 1);
                    }))
                    .isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void fencesAndOperationsWithinAWriteDoNotDisturbIt() throws SQLException {
        guard.update(term, connection -> {
            guard.fence(term, connection);
            guard.once(term, connection, "a", same -> insert(same, 1));
            return guard.once(term, connection, "b", same -> insert(same, 2));
        });
        assertThat(effects()).isEqualTo(2);
    }
}
