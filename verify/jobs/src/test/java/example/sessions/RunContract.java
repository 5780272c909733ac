package example.sessions;

import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import example.jobs.Database;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.NothingSentException;
import io.mandate.election.job.Unguarded;
import io.mandate.election.job.UnguardedWriteException;
import io.mandate.election.spi.FrameworkJobs;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a job that counts exactly once may do on its other connections: within a piece, and between pieces. */
@Timeout(120)
abstract class RunContract {
    private final Database database;
    private final Rig rig;
    private final DataSource pool;
    private int slots;

    RunContract(Database database) throws SQLException {
        this.database = database;
        this.rig = new Rig(database.create());
        this.pool = rig.pool(settings -> settings.setMaximumPoolSize(8));
    }

    @AfterEach
    void closePools() {
        rig.close();
    }

    private boolean isPostgres() {
        return database == Database.POSTGRESQL || database == Database.PGBOUNCER;
    }

    private boolean isMySql() {
        return database == Database.MYSQL || database == Database.MARIADB;
    }

    private void inPieces(long token, GuardedAction<JdbcJob.JdbcPieces> work) throws Exception {
        JdbcJob.guardedInPieces("bill", pool, (pieces, slot) -> work.run(pieces))
                .run(new Run(Rig.term(token), "bill", Instant.ofEpochSecond(++slots), 1, false));
    }

    private void inPiece(GuardedAction<Connection> work) throws Exception {
        inPieces(1, pieces -> pieces.once("only", work));
    }

    private static void inTransaction(DataSource source, GuardedAction<Connection> work) throws Exception {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            work.run(connection);
            connection.commit();
        }
    }

    /** Lets a later term commit a piece, while this thread stands still. */
    private void succeed(String write) throws Exception {
        FutureTask<Object> successor = new FutureTask<>(() -> {
            inPieces(2, pieces -> pieces.once("next", connection -> run(connection, write)));
            return write;
        });
        new Thread(successor).start();
        successor.get();
    }

    private void createWritingFunction() throws SQLException {
        rig.admin(
                isPostgres()
                        ? "CREATE FUNCTION bill(n int) RETURNS int LANGUAGE sql AS"
                                + " 'INSERT INTO invoice VALUES (n, ''function'') RETURNING n'"
                        : "CREATE FUNCTION bill(n INT) RETURNS INT DETERMINISTIC"
                                + " BEGIN INSERT INTO invoice VALUES (n, 'function'); RETURN n; END");
    }

    @Test
    void eachObjectLeadsBackToTheOneThatHasProducedIt() throws Exception {
        inPieces(1, pieces -> inTransaction(pool, Identities::assertLeadBackTo));

        assertThat(rig.authors()).containsExactly("job");
    }

    @Test
    void betweenPiecesTransactionsNestAndStatementsCommitByThemselves() throws Exception {
        inPieces(1, pieces -> {
            run(pool, insert(1, "alone"));
            inTransaction(pool, outer -> {
                run(outer, insert(2, "outer"));
                inTransaction(pool, inner -> run(inner, insert(3, "inner")));
                run(pool, insert(4, "alone"));
                outer.rollback();
            });
            assertThatThrownBy(() -> run(pool, insert(1, "twice"))).isInstanceOf(SQLException.class);
            pieces.once("last", connection -> run(connection, insert(5, "piece")));
        });

        assertThat(rig.authors()).containsExactly("alone", "inner", "alone", "piece");
    }

    @Test
    void aSerializableTransactionDoesNotWaitForTheLaneOfTheOneAroundIt() throws Exception {
        inPieces(
                1,
                pieces -> inTransaction(pool, outer -> {
                    run(outer, "SELECT 1");
                    inTransaction(pool, inner -> {
                        inner.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                        run(inner, insert(1, "inner"));
                    });
                }));

        assertThat(rig.authors()).containsExactly("inner");
    }

    @Test
    void aCursorFeedsPiecesAndOtherTransactions() throws Exception {
        rig.admin(insert(1, "due"), insert(2, "due"), insert(3, "due"));

        inPieces(
                1,
                pieces -> inTransaction(pool, reader -> {
                    try (Statement statement = reader.createStatement()) {
                        statement.setFetchSize(database == Database.MYSQL ? Integer.MIN_VALUE : 1);
                        for (ResultSet row = statement.executeQuery("SELECT id FROM invoice"); row.next(); ) {
                            int id = row.getInt(1);
                            pieces.once("" + id, connection -> run(connection, insert(10 + id, "piece")));
                            inTransaction(pool, writer -> run(writer, insert(20 + id, "chunk")));
                        }
                    }
                }));

        assertThat(rig.authors()).hasSize(9);
    }

    @Test
    void aQueryWithAutoCommitKeepsItsRowsAndItsCount() throws Exception {
        rig.admin(insert(1, "due"), insert(2, "due"), insert(3, "due"));
        List<Integer> ids = new ArrayList<>();

        inPieces(1, pieces -> {
            try (Connection connection = pool.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.setFetchSize(database == Database.MYSQL ? Integer.MIN_VALUE : 1);
                for (ResultSet row = statement.executeQuery("SELECT id FROM invoice"); row.next(); ) {
                    ids.add(row.getInt(1));
                }
                assertThat(connection.getAutoCommit()).isTrue();
            }
            if (isMySql()) {
                assertThat(run(pool, "SELECT SQL_CALC_FOUND_ROWS id FROM invoice LIMIT 1", "SELECT FOUND_ROWS()"))
                        .containsExactly("3");
            }
        });

        assertThat(ids).containsExactly(1, 2, 3);
    }

    /** Returns the open transaction of a task that has outlived its run. */
    private Connection leftByTask(String... statements) throws Exception {
        Callable<Connection> work = () -> {
            Connection connection = pool.getConnection();
            connection.setAutoCommit(false);
            run(connection, statements);
            return connection;
        };
        List<Connection> left = new ArrayList<>();
        inPieces(1, pieces -> {
            FutureTask<Connection> task = new FutureTask<>(FrameworkJobs.handOver(work));
            new Thread(task).start();
            left.add(task.get());
        });
        return left.get(0);
    }

    @Test
    void aTaskThatHasReadKeepsNoLaterPieceWaiting() throws Exception {
        try (Connection task = leftByTask("SELECT id FROM invoice")) {
            inPiece(connection -> run(connection, insert(1, "next slot")));
            run(task, insert(2, "task"));
            task.commit();
        }

        assertThat(rig.authors()).containsExactly("next slot", "task");
    }

    @Test
    void aSuccessorEndsATaskThatHasOnlyLockedARow() throws Exception {
        assumeTrue(database != Database.H2, "H2 ends no session");
        rig.admin(insert(1, "old"));
        Connection task = leftByTask("SELECT id FROM invoice WHERE id = 1 FOR UPDATE");

        succeed("UPDATE invoice SET author = 'successor'");

        assertThatThrownBy(task::commit).isInstanceOf(Exception.class);
        assertThat(rig.authors()).containsExactly("successor");
    }

    @Test
    void aTaskMayChooseItsSchemaByAQuery() throws Exception {
        assumeTrue(database == Database.POSTGRESQL, "only PostgreSQL has such a query");
        rig.admin("CREATE SCHEMA acme", "CREATE VIEW acme.bill AS SELECT * FROM invoice");

        try (Connection task = leftByTask(
                "SELECT set_config('search_path', 'acme', true)",
                insert(1, "task").replace("invoice", "bill"))) {
            task.commit();
        }

        assertThat(rig.authors()).containsExactly("task");
    }

    @Test
    void aSuccessorEndsTheTransactionsOfAllLanes() throws Exception {
        assumeTrue(database != Database.H2, "H2 ends no session");

        assertThatThrownBy(() -> inPieces(
                        1,
                        pieces -> inTransaction(pool, outer -> {
                            run(outer, insert(1, "stale"));
                            inTransaction(pool, inner -> {
                                run(inner, insert(2, "stale"));
                                succeed(insert(2, "successor"));
                            });
                        })))
                .isInstanceOf(Exception.class);

        assertThat(rig.authors()).containsExactly("successor");
    }

    @Test
    void aReplacedLeaderWritesNothingBetweenPiecesEvenInANewLane() throws Exception {
        DataSource second = rig.pool(settings -> settings.setMaximumPoolSize(2));
        assumeTrue(database != Database.H2, "H2 ends no session");
        createWritingFunction();
        List<Throwable> refusals = new ArrayList<>();

        Throwable ofRun = catchThrowable(() -> inPieces(
                1,
                pieces -> inTransaction(pool, outer -> {
                    run(outer, "SELECT 1");
                    succeed(insert(1, "successor"));
                    refusals.add(catchThrowable(() -> run(pool, insert(2, "stale"))));
                    refusals.add(catchThrowable(() -> run(pool, insert(3, "stale"))));
                })));
        for (DataSource source : List.of(pool, second)) {
            refusals.add(catchThrowable(() -> inPieces(1, pieces -> run(source, "SELECT bill(4)"))));
            refusals.add(catchThrowable(() -> inPieces(1, pieces -> run(source, "TRUNCATE TABLE invoice"))));
        }

        assertThat(rig.authors()).containsExactly("successor");
        assertThat(ofRun).isNotNull();
        assertThat(refusals).hasSize(6).doesNotContainNull();
        assertThat(refusals.get(0)).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void anotherDatabaseGetsTheTablesAtItsFirstWriteAndNotForAQuery() throws Exception {
        try (Rig other = new Rig(database.create())) {
            DataSource elsewhere = other.pool(settings -> settings.setMaximumPoolSize(2));

            inPieces(1, pieces -> inTransaction(elsewhere, connection -> run(connection, "SELECT id FROM invoice")));
            assertThatThrownBy(() -> other.admin("SELECT 1 FROM mandate_fence")).isInstanceOf(SQLException.class);
            if (isMySql()) {
                // InnoDB hides a new table from a transaction that has read, which the next attempt gets over.
                inPieces(1, pieces -> run(elsewhere, "DELETE FROM invoice"));
            }

            inPieces(
                    2,
                    pieces -> inTransaction(
                            elsewhere, connection -> run(connection, "SELECT id FROM invoice", insert(1, "two"))));
            assertThatThrownBy(() -> inPieces(1, pieces -> run(elsewhere, insert(2, "stale"))))
                    .isInstanceOf(StaleTokenException.class);
            assertThat(other.authors()).containsExactly("two");
        }
    }

    @Test
    void settingsAtTheBeginningOfATransactionHoldWithinIt() throws Exception {
        assumeTrue(isPostgres());
        rig.admin("CREATE SCHEMA tenant", "CREATE TABLE tenant.invoice (id INT, author TEXT)");

        inPieces(
                1,
                pieces -> inTransaction(pool, connection -> {
                    run(connection, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "SET LOCAL work_mem = '77MB'");
                    assertThat(run(connection, "SHOW work_mem")).containsExactly("77MB");
                    assertThat(run(connection, "SHOW transaction_isolation")).containsExactly("serializable");
                }));
        inPieces(
                1,
                pieces -> inTransaction(
                        pool, connection -> run(connection, "SET LOCAL search_path = tenant", insert(1, "tenant"))));

        assertThat(rig.admin("SELECT author FROM tenant.invoice")).containsExactly("tenant");
        assertThat(rig.admin("SELECT resource FROM tenant.mandate_fence")).containsExactly("job/bill");
    }

    @Test
    void betweenPiecesAStatementMayCommit() throws Exception {
        inPieces(1, pieces -> {
            run(pool, insert(1, "gone"), "TRUNCATE TABLE invoice", "CREATE TABLE other (id INT)");
            inTransaction(pool, connection -> run(connection, "DROP TABLE other", insert(2, "kept")));
            if (isPostgres()) {
                run(pool, "VACUUM invoice", "BEGIN; " + insert(3, "script") + "; END;");
            }
        });

        assertThat(rig.authors()).startsWith("kept").hasSize(isPostgres() ? 2 : 1);
    }

    @Test
    void aPieceMayMoveToAnotherSchemaAndTheJobMayResetItsSession() throws Exception {
        String tenant = "tenant_" + Long.toHexString(System.nanoTime());
        rig.admin("CREATE SCHEMA " + tenant, "CREATE TABLE " + tenant + ".invoice (id INT, author VARCHAR(20))");
        String move = (isPostgres() ? "SET LOCAL search_path = " : "USE ") + tenant;
        List<String> homes = run(pool, isMySql() ? "SELECT DATABASE()" : "SELECT CURRENT_SCHEMA");

        inPiece(connection -> run(connection, move, insert(1, "tenant")));

        assertThat(rig.admin("SELECT author FROM " + tenant + ".invoice")).containsExactly("tenant");
        assertThat(rig.admin("SELECT count(*) FROM mandate_operation")).containsExactly("1");
        if (database == Database.POSTGRESQL) {
            succeed(insert(1, "successor"));
            inPieces(
                    1,
                    pieces -> assertThat(run(
                                    pool, "SET search_path = " + tenant, "RESET search_path", "SELECT CURRENT_SCHEMA"))
                            .isEqualTo(homes));
        }
    }

    @Test
    void betweenPiecesAReadOnlyTransactionMayCallAProcedure() throws Exception {
        assumeTrue(isPostgres());
        rig.admin("CREATE PROCEDURE report(INOUT n int) LANGUAGE sql AS 'SELECT n + 1'");

        inPieces(
                1,
                pieces -> inTransaction(pool, connection -> {
                    connection.setReadOnly(true);
                    assertThat(run(connection, "SELECT 1", "CALL report(1)")).containsExactly("2");
                }));
    }

    @Test
    void betweenPiecesSqlMayBeginAndEndATransaction() throws Exception {
        inPieces(1, pieces -> {
            run(pool, "BEGIN", insert(1, "undone"), "ROLLBACK", insert(2, "alone"));
            run(pool, "BEGIN", insert(3, "together"), "COMMIT", insert(4, "alone"));
        });
        succeed(insert(5, "successor"));

        assertThatThrownBy(() -> inPieces(1, pieces -> run(pool, "BEGIN", insert(6, "stale"), "COMMIT")))
                .isInstanceOf(StaleTokenException.class);
        assertThat(rig.authors()).containsExactly("alone", "together", "alone", "successor");
    }

    private void updateByResultSet(String author) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement =
                        connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)) {
            for (ResultSet row = statement.executeQuery("SELECT id, author FROM invoice"); row.next(); ) {
                row.updateString(2, author);
                row.updateRow();
            }
        }
    }

    @Test
    void aResultSetThatUpdatesItsRowsIsTreatedAsAStatement() throws Exception {
        rig.admin(insert(1, "old"), insert(2, "old"));

        inPieces(1, pieces -> updateByResultSet("between"));
        assertThatThrownBy(() -> inPiece(connection -> updateByResultSet("apart")))
                .isInstanceOf(UnguardedWriteException.class);
        succeed("SELECT 1");
        assertThatThrownBy(() -> inPieces(1, pieces -> updateByResultSet("stale")))
                .isInstanceOf(StaleTokenException.class);

        assertThat(rig.authors()).containsExactly("between", "between");
    }

    private List<String> writes() {
        List<String> writes = new ArrayList<>(List.of(
                insert(7, "apart"),
                "UPDATE invoice SET author = 'apart' WHERE id = 1",
                "DELETE FROM spare WHERE id = 0",
                "CREATE TABLE other (id INT)",
                "DROP TABLE spare"));
        if (isPostgres()) {
            writes.addAll(List.of(
                    "SELECT bill(7)",
                    "SELECT * INTO other FROM invoice",
                    "EXPLAIN ANALYZE " + insert(7, "apart"),
                    "WITH i AS (INSERT /**/ INTO invoice VALUES (7, 'a') RETURNING id) SELECT * FROM i",
                    "SELECT E'\\''; " + insert(7, "apart") + "; SELECT ''",
                    "SELECT 1; " + insert(7, "apart") + "; END",
                    "DO $$ BEGIN PERFORM bill(7); END $$",
                    "SELECT lo_from_bytea(0, 'data')",
                    "GRANT SELECT ON spare TO PUBLIC",
                    "VACUUM spare"));
        } else if (isMySql()) {
            writes.addAll(List.of("SELECT bill(7)", "SET @id = bill(7)", "DO bill(7)"));
        }
        if (database == Database.MARIADB) {
            writes.add("SET STATEMENT max_statement_time = 60 FOR " + insert(7, "apart"));
        }
        return writes;
    }

    @Test
    void withinAPieceNoWriteCommitsOnAnotherConnection() throws Exception {
        rig.admin(insert(1, "old"), "CREATE TABLE spare (id INT)");
        if (database != Database.H2) {
            createWritingFunction();
        }

        for (String write : writes()) {
            for (boolean alone : List.of(true, false)) {
                assertThat(catchThrowable(() -> inPiece(connection -> {
                            run(connection, "UPDATE invoice SET author = 'piece' WHERE id = 1");
                            if (alone) {
                                run(pool, write);
                            } else {
                                inTransaction(pool, apart -> run(apart, write));
                            }
                        })))
                        .as(write)
                        .isInstanceOf(UnguardedWriteException.class);
            }
        }

        assertThat(rig.authors()).containsExactly("old");
        assertThat(rig.admin("SELECT id FROM spare")).isEmpty();
        assertThatThrownBy(() -> rig.admin("SELECT id FROM other")).isInstanceOf(SQLException.class);
    }

    @Test
    void withinAPieceOtherConnectionsMayLockCountAndUseTemporaryTables() throws Exception {
        rig.admin(insert(1, "old"));
        List<String> harmless = new ArrayList<>(
                List.of("SELECT id FROM invoice FOR UPDATE", "SELECT author, count(*) FROM invoice GROUP BY author"));
        if (isPostgres()) {
            rig.admin("CREATE SEQUENCE numbers", "CREATE PROCEDURE report() LANGUAGE sql AS 'SELECT 1'");
            harmless.addAll(List.of(
                    "SELECT nextval('numbers')",
                    "CALL report()",
                    "CREATE TEMP TABLE due (id SERIAL PRIMARY KEY, note TEXT)",
                    "INSERT INTO due SELECT id FROM invoice",
                    "DROP TABLE due",
                    "SELECT $$; DELETE FROM invoice$$",
                    "DO $$ BEGIN PERFORM 1; END $$"));
        } else if (database == Database.MARIADB) {
            rig.admin("CREATE SEQUENCE numbers");
            harmless.addAll(List.of("SELECT NEXTVAL(numbers)", "SET STATEMENT max_statement_time = 9 FOR SELECT 1"));
        }
        String[] texts = harmless.toArray(String[]::new);

        inPiece(connection -> {
            run(pool, texts);
            inTransaction(pool, apart -> {
                apart.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                run(apart, texts);
                Unguarded.call(() -> run(apart, insert(2, "declared")));
            });
            run(connection, insert(3, "piece"));
        });

        assertThat(rig.authors()).containsExactly("old", "declared", "piece");
    }

    @Test
    void noScriptCommitsAPiece() throws Exception {
        assumeTrue(isPostgres());
        // With this setting the server reads the backslash as an escape, and the list of words does not.
        String hidden = "SELECT 'a\\''; END; SELECT ''";

        for (String script : List.of("BEGIN; SELECT 1; END;", "SELECT 1; COMMIT AND CHAIN", hidden)) {
            assertThat(catchThrowable(() -> inPiece(connection -> {
                        run(connection, insert(1, "piece"), "SET LOCAL standard_conforming_strings = off");
                        assertThatThrownBy(() -> run(connection, script)).hasMessageContaining("would end");
                    })))
                    .as(script)
                    .isInstanceOf(UnguardedWriteException.class);
        }
        assertThat(rig.authors()).isEmpty();

        inPiece(connection -> {
            run(connection, "SAVEPOINT a", "SELECT 1; ROLLBACK TO a", "DO $$ BEGIN PERFORM 1; END; $$");
            assertThatThrownBy(() -> run(connection, "SELECT 1 / 0")).isInstanceOf(SQLException.class);
            run(connection, "ROLLBACK TO a; SELECT 1");
            run(connection, insert(1, "a;b") + "; " + insert(2, "c"));
        });
        assertThat(rig.authors()).containsExactly("a;b", "c");
        assertThat(run(pool, "SELECT name FROM pg_cursors WHERE name <> ''")).isEmpty();
    }

    @Test
    void aMailThatWasNotSentIsSentOnceByALaterTerm() throws Exception {
        List<Integer> sent = new ArrayList<>();
        RunWork job = JdbcJob.guardedInPieces(
                "mail",
                pool,
                (pieces, slot) -> pieces.atMostOnce("ada", key -> {
                    sent.add(sent.size() + 1);
                    if (sent.size() < 3) {
                        throw new NothingSentException("connection refused");
                    }
                }));
        for (int attempt = 1; attempt <= 4; attempt++) {
            Run run = new Run(Rig.term(attempt), "mail", Instant.EPOCH, attempt, false);
            if (attempt < 3) {
                assertThatThrownBy(() -> job.run(run)).isInstanceOf(NothingSentException.class);
            } else {
                job.run(run);
            }
        }

        assertThat(sent).containsExactly(1, 2, 3);
    }
}
