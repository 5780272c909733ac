package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The guard on databases that roll back the victim of a deadlock, and run its next statement in a new transaction. It
 * is tested in this module, which has their servers.
 */
@ParameterizedClass
@ValueSource(strings = {"MariaDB", "MySQL"})
@Tag("servers")
@Timeout(180)
class GuardDeadlockTest {
    private static final AtomicInteger NAMES = new AtomicInteger();

    private final Term term = StoppedTerm.of("billing", "old", 1);
    private final String ledger = "guarded_" + NAMES.incrementAndGet();
    private final String accounts = ledger + "_accounts";
    private final DataSource database;
    private final JdbcGuard guard;

    GuardDeadlockTest(String product) throws SQLException {
        database = (product.equals("MySQL") ? Server.MYSQL : Server.MARIADB).pool();
        try (Connection connection = database.getConnection()) {
            execute(connection, "CREATE TABLE " + ledger + " (entry INT PRIMARY KEY)");
            execute(connection, "CREATE TABLE " + accounts + " (id INT PRIMARY KEY, sum INT)");
            for (int id = 1; id <= 20; id++) {
                execute(connection, "INSERT INTO " + accounts + " VALUES (" + id + ", 0)");
            }
        }
        guard = open();
        guard.createTables();
        guard.fence(term);
    }

    private JdbcGuard open() {
        return JdbcGuard.on(database).resource(ledger).build();
    }

    private static String execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        return "";
    }

    private String append(Connection connection, int entry) throws SQLException {
        return execute(connection, "INSERT INTO " + ledger + " VALUES (" + entry + ")");
    }

    private String credit(Connection connection, String which) throws SQLException {
        return execute(connection, "UPDATE " + accounts + " SET sum = sum + 1 WHERE id " + which);
    }

    private List<Integer> entries() throws SQLException {
        List<Integer> entries = new ArrayList<>();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT entry FROM " + ledger + " ORDER BY entry")) {
            while (rows.next()) {
                entries.add(rows.getInt(1));
            }
        }
        return entries;
    }

    /** InnoDB rolls back the transaction that has changed fewer rows, whichever closes the cycle. */
    private void loseADeadlock(Connection victim) throws Exception {
        credit(victim, "= 1");
        try (Connection rival = database.getConnection()) {
            rival.setAutoCommit(false);
            for (int id = 2; id <= 20; id++) {
                credit(rival, "= " + id);
            }
            FutureTask<String> waiting = new FutureTask<>(() -> credit(rival, "= 1"));
            new Thread(waiting, "rival").start();
            assertThatThrownBy(() -> credit(victim, "= 2")).hasMessageContaining("Deadlock");
            waiting.get(60, TimeUnit.SECONDS);
            rival.rollback();
        }
    }

    /** Work that catches a deadlock in its first run, after which another writer comes in. */
    private GuardedWork<Connection, String> catchingADeadlock(Term ofTheOtherWriter) {
        AtomicBoolean first = new AtomicBoolean(true);
        return connection -> {
            append(connection, 1);
            if (first.getAndSet(false)) {
                loseADeadlock(connection);
                open().update(ofTheOtherWriter, other -> append(other, 9));
            }
            return append(connection, 2);
        };
    }

    @Test
    void workThatCatchesADeadlockRunsAgainWhole() throws SQLException {
        guard.once(term, "invoice 7", catchingADeadlock(term));
        assertThat(entries()).containsExactly(1, 2, 9);
    }

    @Test
    void workThatCatchesADeadlockDoesNotWriteAfterItsSuccessor() throws SQLException {
        assertThatThrownBy(() -> guard.update(term, catchingADeadlock(StoppedTerm.of("billing", "new", 2))))
                .isInstanceOf(StaleTokenException.class);
        assertThat(entries()).containsExactly(9);
    }

    @Test
    void aCaughtDuplicateKeyAndAHarmlessStatementLeaveTheWriteWhole() throws SQLException {
        guard.update(term, connection -> {
            append(connection, 1);
            execute(connection, "SAVEPOINT own");
            execute(connection, "SET @invoice = 7");
            execute(connection, "RELEASE SAVEPOINT own");
            assertThatThrownBy(() -> append(connection, 1)).hasMessageContaining("Duplicate");
            return append(connection, 2);
        });
        assertThat(entries()).containsExactly(1, 2);
    }

    @Test
    void aFailureAfterAHarmlessStatementIsNotWritten() throws SQLException {
        assertThatThrownBy(() -> guard.update(term, connection -> {
                    execute(connection, "SET @invoice = 7");
                    append(connection, 1);
                    return append(connection, 1);
                }))
                .isExactlyInstanceOf(GuardException.class);
        assertThat(entries()).isEmpty();
    }

    @Test
    void anImplicitCommitMakesTheOutcomeUnknownWhetherTheWorkReturnsOrThrows() throws SQLException {
        for (int entry : new int[] {1, 2}) {
            assertThatThrownBy(() -> guard.update(term, connection -> {
                        append(connection, entry);
                        execute(connection, "ANALYZE TABLE " + accounts);
                        if (entry == 2) {
                            throw new SQLException("no paper");
                        }
                        return append(connection, 9);
                    }))
                    .isInstanceOf(OutcomeUnknownException.class);
        }
        assertThat(entries()).containsExactly(1, 2);
    }
}
