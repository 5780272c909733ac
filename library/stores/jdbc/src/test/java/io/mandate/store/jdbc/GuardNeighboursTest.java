package io.mandate.store.jdbc;

import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static java.sql.Connection.TRANSACTION_SERIALIZABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.TermText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** E15: a guarded transaction holds no lock beyond its resources, and its cost does not grow with other data. */
@ParameterizedClass
@ValueSource(
        strings = {"PostgreSQL", "MariaDB", "MySQL", "PostgreSQL functions", "MariaDB functions", "MySQL functions"})
@Tag("servers")
@Timeout(180)
class GuardNeighboursTest {
    private static final long EIGHT_DAYS_MILLIS = 8 * 86_400_000L;

    private final GuardedDatabase database;

    GuardNeighboursTest(String way) throws SQLException {
        database = new GuardedDatabase(way);
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    /** Returns a transaction that fails where it would have to wait. */
    private Connection impatient() throws SQLException {
        Connection connection = database.begin(TRANSACTION_READ_COMMITTED);
        Queries.execute(
                connection, database.isPostgres ? "SET lock_timeout = '1s'" : "SET innodb_lock_wait_timeout = 1");
        connection.commit();
        return connection;
    }

    private void record(Connection connection, String resource, String... ids) throws SQLException {
        for (String id : ids) {
            database.once(connection, resource, 1, id);
            connection.commit();
        }
    }

    /** Writes on both sides of the resource "m", in both indexes, to old resources and to new ones. */
    private void assertNeighboursWrite(Connection neighbour, String id) throws SQLException {
        for (String resource : List.of("l", "lz" + id, "m" + id, "n")) {
            record(neighbour, resource, "0" + id, "z" + id);
        }
    }

    @Test
    void operationsAndTheirPurgeBlockNoNeighbourAtAnyIsolation() throws SQLException {
        Connection neighbour = impatient();
        record(neighbour, "l", "k");
        record(neighbour, "n", "k");
        int round = 9;
        for (int isolation :
                List.of(TRANSACTION_READ_COMMITTED, TRANSACTION_REPEATABLE_READ, TRANSACTION_SERIALIZABLE)) {
            for (boolean readsFirst : List.of(false, true)) {
                String id = String.valueOf(round--);
                Server.execute(
                        database.url,
                        "UPDATE mandate_operation SET recorded_millis = recorded_millis - " + EIGHT_DAYS_MILLIS
                                + " WHERE resource = 'm'");
                Connection open = database.begin(isolation);
                if (readsFirst) {
                    database.balance(open);
                }
                for (String operation : List.of("a" + id, "y" + id, "a" + id)) {
                    database.once(open, "m", 1, operation);
                }

                assertNeighboursWrite(neighbour, id);

                if (database.isPostgres && isolation == TRANSACTION_SERIALIZABLE) {
                    // Its predicate locks block nobody, but may fail the commit.
                    open.rollback();
                } else {
                    open.commit();
                    assertThat(Queries.rows(
                                    open, "SELECT operation_id FROM mandate_operation WHERE resource = 'm' ORDER BY 1"))
                            .hasToString("[[a" + id + "], [y" + id + "]]");
                    open.commit();
                }
            }
        }
    }

    /** While a dump keeps deleted rows in the index, a range of it looks larger than the whole table. */
    @Test
    void operationsBlockNoNeighbourWhileAnOldSnapshotIsOpen() throws SQLException {
        assumeFalse(database.isPostgres);
        Connection neighbour = impatient();
        record(neighbour, "l", "k");
        database.reading();
        Connection open = database.begin(TRANSACTION_SERIALIZABLE);
        for (int operation = 0; operation < 150; operation++) {
            record(open, "m", "id-" + operation);
        }
        database.once(open, "m", 1, "last");

        assertNeighboursWrite(neighbour, "1");

        assertThat(database.once(open, "m", 1, "id-7")).isFalse();
    }

    @Test
    void aNewFenceBlocksNoOtherNewFenceWhereSuccessorsWait() throws SQLException {
        assumeFalse(database.usesFunctions);
        Connection neighbour = impatient();

        database.guard("m").endStaleTransactions(false).build().fence(database.term(1), database.begin());

        assertNeighboursWrite(neighbour, "1");
        assertThat(Queries.text(neighbour, "SELECT COUNT(*) FROM mandate_operation"))
                .isEqualTo("8");
    }

    @Test
    void theFirstWriteOfAResourceAndOfASuccessorBlockNoNewFence() throws SQLException {
        assumeFalse(database.isPostgres);
        Connection neighbour = impatient();
        for (int token = 1; token <= 2; token++) {
            Connection open = database.begin(TRANSACTION_REPEATABLE_READ);
            database.fence(open, "m", token);

            // The rows of holders and of hand-overs are ordered by hashes, so it takes several to try each gap.
            for (int id = 0; id < 8; id++) {
                assertNeighboursWrite(neighbour, token + "-" + id);
            }
            open.commit();
        }

        assertThat(Queries.text(neighbour, "SELECT token FROM mandate_fence WHERE resource = 'm'"))
                .isEqualTo("2");
    }

    @Test
    void aFirstWriteInTheGuardsOwnTransactionBlocksNoNewFence() throws SQLException {
        assumeFalse(database.isPostgres || database.usesFunctions);
        Connection neighbour = impatient();

        database.guard("m").build().update(database.term(1), connection -> {
            // MySQL's driver reports a lock timeout as a conflict, for which the guard would run this work again.
            assertThatNoException().isThrownBy(() -> assertNeighboursWrite(neighbour, "1"));
            return "";
        });

        assertThat(Queries.text(neighbour, "SELECT COUNT(*) FROM mandate_operation"))
                .isEqualTo("8");
    }

    @Test
    void oldKeyedLocksThatCreateFencesDoNotWaitForEachOther() throws SQLException {
        assumeTrue(database.usesFunctions);
        List<Connection> open = List.of(database.begin(), database.begin());
        for (Connection connection : open) {
            // The fifth field of a term is when its keyed lock was taken.
            String term = TermText.of(database.term(1)).replaceFirst("^((?:[^.]*[.]){4})0", "$11000");
            FunctionGuard.begin(connection, "order-" + open.indexOf(connection), term);
        }
        for (Connection connection : open) {
            connection.commit();
        }

        assertThat(Server.text(database.url, "SELECT COUNT(*) FROM mandate_fence WHERE resource LIKE ' due %'"))
                .isEqualTo("2");
    }

    @Test
    void firstWritersGoOnWhenTheCreatorRollsBack() throws Exception {
        Connection creator = database.begin();
        database.fence(creator, "new", 1);
        List<Future<?>> writers = new ArrayList<>();
        for (int writer = 0; writer < 2; writer++) {
            Connection connection =
                    database.begin(database.isPostgres ? TRANSACTION_READ_COMMITTED : TRANSACTION_REPEATABLE_READ);
            FutureTask<Boolean> write = new FutureTask<>(() -> {
                if (database.usesFunctions) {
                    FunctionGuard.begin(connection, "new", TermText.of(database.term(1)));
                } else {
                    database.balance(connection);
                    database.fence(connection, "new", 1);
                }
                connection.commit();
                return true;
            });
            Thread thread = new Thread(write);
            thread.start();
            writers.add(write);
            database.awaitBlocked(writer + 1, thread);
        }
        // The creator does not queue behind those that wait for it.
        database.fence(creator, "new", 1);

        creator.rollback();

        for (Future<?> writer : writers) {
            assertThat(writer.get()).isEqualTo(true);
        }
    }

    @Test
    void aBatchTakesFewLocksAndIsEndedOnlyByASuccessorThatItBlocks() throws SQLException {
        assumeTrue(database.isPostgres);
        database.withdraw("order-70", 1);
        for (String blocked : List.of("order-70", "order-71")) {
            long token = blocked.equals("order-70") ? 2 : 4;
            Connection batch = database.begin();
            for (int order = blocked.equals("order-70") ? 0 : 1; order < 100; order++) {
                database.fence(batch, "order-" + order, token);
            }
            database.withdraw("other-" + token, token + 1);
            String locks = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()";
            assertThat(Integer.parseInt(Queries.text(batch, locks))).isBetween(4, 48);

            database.withdraw(blocked, token + 1);

            assertThatThrownBy(batch::commit).isInstanceOf(SQLException.class);
        }
    }

    @Test
    void manyBatchesAtOnceTakeFewLocksEach() throws SQLException {
        assumeTrue(database.isPostgres);
        List<Connection> batches = new ArrayList<>();
        while (batches.size() < 20) {
            batches.add(database.begin(TRANSACTION_READ_COMMITTED));
        }

        for (int order = 0; order < 16 * batches.size(); order++) {
            database.fence(batches.get(order % batches.size()), "order-" + order, 1);
        }

        String most = "SELECT max(count) FROM (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid IN"
                + " (SELECT pid FROM pg_locks WHERE relation = 'mandate_fence'::regclass) GROUP BY pid) locks";
        assertThat(Integer.parseInt(Server.text(database.url, most))).isBetween(4, 48);
    }

    @Test
    void writersOfOneTermDoNotReadAllLocksForEachWait() throws Exception {
        assumeTrue(database.isPostgres && !database.usesFunctions);
        database.withdraw("job", 1);
        JdbcGuard guard = database.guard("job").build();
        Connection holder = database.begin(TRANSACTION_READ_COMMITTED);
        guard.fence(database.term(1), holder);
        List<String> looks = new ArrayList<>();
        Connection waiter = Fake.before(database.begin(TRANSACTION_READ_COMMITTED), (method, sql) -> {
            if (sql.endsWith(" FOR NO KEY UPDATE")) {
                holder.commit();
            }
            return !sql.contains("pg_locks") || looks.add(sql);
        });

        for (int wait = 0; wait < 30; wait++) {
            guard.fence(database.term(1), waiter);
            waiter.commit();
            guard.fence(database.term(1), holder);
        }

        assertThat(looks.size()).isBetween(1, 29);
    }

    @Test
    void fewOperationsPayForAPurge() throws SQLException {
        assumeTrue(database.isPostgres && !database.usesFunctions);
        Connection connection = database.begin(TRANSACTION_READ_COMMITTED);
        record(connection, "job", "first");
        Server.execute(
                database.url,
                "INSERT INTO mandate_operation SELECT resource, 'old-' || i, i, token, recorded_millis, ''"
                        + " FROM mandate_operation, generate_series(2, 100000) i");
        List<String> purges = new ArrayList<>();
        Connection watched = Fake.before(connection, (method, sql) -> !sql.startsWith("DELETE") || purges.add(sql));

        for (int operation = 0; operation < 200; operation++) {
            record(watched, "job", "next-" + operation);
        }

        assertThat(purges).hasSize(2);
        assertThat(Server.text(database.url, "SELECT count(*) FROM mandate_operation"))
                .isEqualTo("100000");
    }

    @Test
    void aWriteReadsFewRowsBesideManyResourcesAndOperations() throws SQLException {
        assumeTrue(database.isPostgres);
        Connection connection = database.begin(TRANSACTION_READ_COMMITTED);
        record(connection, "job", "first");
        String copies =
                "INSERT INTO mandate_operation SELECT %s, token, recorded_millis - %d, '' FROM mandate_operation,"
                        + " generate_series(2, %d) i WHERE operation_id = 'first'";
        Server.execute(
                database.url,
                copies.formatted("resource, 'old-' || i, i", EIGHT_DAYS_MILLIS, 8_000),
                copies.formatted("'order-' || i, 'ship', 1", 0, 32_000),
                "DELETE FROM mandate_operation WHERE operation_id = 'first'",
                "ANALYZE mandate_operation");
        String read = "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class"
                + " WHERE relname LIKE 'mandate_operation%' AND relnamespace = current_schema()::regnamespace";
        Queries.execute(connection, "SET plan_cache_mode = force_generic_plan");
        for (int operation = 0; operation < 12; operation++) {
            long before = Long.parseLong(Queries.text(connection, read));
            database.once(connection, "job", 1, "next-" + operation);
            assertThat(Long.parseLong(Queries.text(connection, read)) - before).isLessThan(4_000);
            connection.commit();
        }
    }
}
