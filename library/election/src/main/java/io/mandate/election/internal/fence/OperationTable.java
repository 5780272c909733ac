package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.internal.sql.Dialect;
import io.mandate.election.internal.sql.GuardLog;
import io.mandate.election.internal.sql.Sql;
import io.mandate.election.internal.sql.SqlFailures;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The results of operations, numbered for each resource in their order. Every method runs in a transaction that holds
 * the resource's row of the {@link FenceTable}: so no two transactions see the same last number, and each sees
 * everything recorded before.
 */
public final class OperationTable {
    static final String NAME = TableDefinitions.OPERATIONS;

    /**
     * How many rows one operation deletes at most: more than the one it adds, so that a backlog shrinks, and few enough
     * to be fast.
     */
    static final int PURGE_MAX = 100;

    /** H2 in Oracle's mode makes NULL of an empty result, which the column refuses. No result has this character. */
    private static final String EMPTY_ON_H2 = "\0";

    /** Scatters consecutive numbers: 2^64 divided by the golden ratio (Knuth, TAOCP 6.4). */
    private static final long SCATTER = 0x9E37_79B9_7F4A_7C15L;

    /**
     * Counts what this process records, by the hash of the resource. It shows without a request that an operation has
     * run none within it, by whichever guard.
     */
    private static final AtomicLongArray RECORDED = new AtomicLongArray(1_024);

    private static final Logger LOG = GuardLog.of("OperationTable");

    /** Once for a process, which may have a guard for each key of a lock. */
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private record Running(Thread thread, String operationId) {}

    private final GuardSchema schema;
    private final String resource;
    private final Retention retention;
    private final Set<Running> running = ConcurrentHashMap.newKeySet();

    /** Whether the last purge was allowed. */
    private volatile boolean hasDeleted;

    public OperationTable(JdbcGuardOptions options, GuardSchema schema) {
        this.schema = schema;
        this.resource = options.resource();
        this.retention = Retention.declare(resource, options.retentionAge(), options.retentionCount());
    }

    /**
     * The result of an operation, which is run and recorded unless it was before.
     *
     * @throws IllegalStateException if the operation runs within itself
     */
    public String unlessDone(
            Connection connection, Term term, String operationId, GuardedWork<Connection, String> operation)
            throws Exception {
        Found found = find(connection, operationId);
        if (found.result() != null) {
            return found.result();
        }
        int counter = Math.floorMod(resource.hashCode(), RECORDED.length());
        long recordedBefore = RECORDED.get(counter);
        String result = Guard.requireResult(operationId, run(connection, operationId, operation));
        if (RECORDED.getAndIncrement(counter) != recordedBefore) {
            found = find(connection, operationId);
            if (found.result() != null) {
                throw withinItself(operationId);
            }
        }
        record(connection, operationId, result, term.token(), found);
        return result;
    }

    private String run(Connection connection, String operationId, GuardedWork<Connection, String> operation)
            throws Exception {
        Running own = new Running(Thread.currentThread(), operationId);
        if (!running.add(own)) {
            throw withinItself(operationId);
        }
        try {
            return operation.run(connection);
        } finally {
            running.remove(own);
        }
    }

    private IllegalStateException withinItself(String operationId) {
        return new IllegalStateException("operation '" + operationId + "' of " + resource
                + " began within itself, and so would run twice: give the inner operation an id of its own");
    }

    /**
     * What the table has before an operation runs.
     *
     * @param result of the operation, if it was done before
     * @param nowMillis by the database's clock, because those of two leaders' machines may differ
     * @param first number of the oldest row; 0 if there is none
     * @param firstMillis its {@code recorded_millis}, with its {@link Retention}
     * @param last number of the latest row; 0 if there is none
     */
    private record Found(@Nullable String result, long nowMillis, long first, long firstMillis, long last) {}

    /** Selects from the fence's row, which is always there: not every database has a SELECT without a table. */
    private Found find(Connection connection, String operationId) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        String table = schema.table(connection, NAME);
        String ofResource = " FROM " + table + FenceTable.whereResource(connection);
        String sql = "SELECT " + dialect.now()
                + ", (SELECT MIN(operation_number)" + ofResource + ")"
                + ", (SELECT recorded_millis" + ofResource
                + " AND operation_number = (SELECT MIN(operation_number)" + ofResource + "))"
                + ", (SELECT MAX(operation_number)" + ofResource + ")"
                + ", o.operation_id, o.result, o." + dialect.resource() + " FROM "
                + schema.table(connection, FenceTable.NAME) + " f LEFT JOIN "
                + table + " o ON o." + dialect.resource() + " = ? AND o.operation_id = ? WHERE f."
                + dialect.resource() + " = ?";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int parameter = 1; parameter <= 7; parameter++) {
                statement.setString(parameter, parameter == 6 ? operationId : resource);
            }
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new SQLTransactionRollbackException(
                            "the transaction has lost the fence of " + resource + " by a rollback: run it again",
                            SqlFailures.SERIALIZATION_FAILURE);
                }
                String foundId = row.getString(5);
                String stored = row.getString(6);
                if (foundId != null) {
                    requireSame(dialect, table, operationId, foundId, row.getString(7));
                }
                return new Found(
                        foundId == null ? null : result(stored),
                        dialect.millis(row, 1),
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4));
            }
        } catch (SQLException failure) {
            throw SqlFailures.ofTable(table, failure);
        }
    }

    /** A table's collation, or settings of a session or a driver, can make texts compare loosely. CHAR pads them. */
    private void requireSame(Dialect dialect, String table, String id, String foundId, String foundResource)
            throws SQLException {
        if (foundId.stripTrailing().equals(id) && foundResource.stripTrailing().equals(resource)) {
            return;
        }
        String remedy = switch (dialect) {
            case MYSQL -> "run 'ALTER TABLE " + table + " CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin'";
            case SQL_SERVER, ORACLE ->
                "give " + NAME + " a binary collation, and do not set NLS_COMP=LINGUISTIC or"
                        + " sendStringParametersAsUnicode=false";
            default -> "give " + NAME + " a binary collation";
        };
        throw new SQLException("the database takes operation '" + id + "' of " + resource + " for '" + foundId + "' of "
                + foundResource + ", which was done before: " + remedy);
    }

    private static String result(@Nullable String stored) {
        return stored == null || stored.equals(EMPTY_ON_H2) ? "" : stored;
    }

    /** Records an operation that was not found, and deletes some that are past their retention. */
    private void record(Connection connection, String operationId, String result, long token, Found before)
            throws SQLException {
        String table = schema.table(connection, NAME);
        Dialect dialect = Dialect.of(connection);
        String sql = "INSERT INTO " + table + " (" + dialect.resource()
                + ", operation_id, operation_number, token, recorded_millis, result) VALUES (?, ?, ?, ?, ?, "
                + (dialect == Dialect.H2 ? "COALESCE(?, CHR(0))" : "?") + ")";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, resource);
            statement.setString(2, operationId);
            statement.setLong(3, before.last() + 1);
            statement.setLong(4, token);
            statement.setLong(5, retention.base() + before.nowMillis());
            statement.setString(6, result);
            statement.executeUpdate();
        }
        purge(connection, table, before);
    }

    /** Deletes operations with the retention of the oldest one, or else with this guard's. */
    private void purge(Connection connection, String table, Found before) throws SQLException {
        if (before.first() == 0) {
            return;
        }
        Retention ofFirst = retention.forRow(resource, before.firstMillis());
        if (isFirstPast(ofFirst, before)) {
            long base = before.firstMillis() - before.firstMillis() % Retention.TIMES;
            delete(connection, table, before, before.first(), base, ofFirst);
        } else if (isFirstPast(retention, before)) {
            delete(connection, table, before, somewhere(connection, table, before), retention.base(), retention);
        }
    }

    private record Latest(long nowMillis, long count, long recordedMillis) {}

    /**
     * Deletes the operations of a resource whose fence this transaction has deleted. Returns false if one is still to
     * be kept; roll back then. The largest {@code recorded_millis} is that of the latest operation with its retention.
     */
    static boolean deleteAllIfPast(Connection connection, GuardSchema schema, String resource, JdbcGuardOptions options)
            throws SQLException {
        Dialect dialect = Dialect.of(connection);
        Retention own = Retention.of(options.retentionAge(), options.retentionCount());
        Sql rows = Sql.of(" FROM " + schema.table(connection, NAME) + FenceTable.whereResource(connection), resource);
        while (true) {
            Latest found = Sql.of("SELECT " + dialect.now() + ", COUNT(*), MAX(recorded_millis)")
                    .plus(rows)
                    .rows(
                            connection,
                            Sql.UNTIMED,
                            row -> new Latest(dialect.millis(row, 1), row.getLong(2), row.getLong(3)))
                    .get(0);
            if (found.count() == 0) {
                return true;
            }
            long millis = found.recordedMillis() % Retention.TIMES;
            if (millis
                    >= found.nowMillis()
                            - own.forRow(resource, found.recordedMillis()).ageMillis()) {
                return false;
            }
            Sql.of("DELETE")
                    .plus(rows)
                    .plus(" AND recorded_millis >= ?", found.recordedMillis() - millis)
                    .write(connection, options.lockTimeout());
        }
    }

    private static boolean isFirstPast(Retention kept, Found before) {
        return before.first() <= before.last() + 1 - kept.count()
                || before.firstMillis() % Retention.TIMES < before.nowMillis() - kept.ageMillis();
    }

    /**
     * Returns the number of some operation. No index finds those of this guard behind others that are kept for longer,
     * so each purge tries another place. The gap that earlier purges have left leads to the oldest ones.
     */
    private long somewhere(Connection connection, String table, Found before) throws SQLException {
        long numbers = before.last() - before.first() + 1;
        if (numbers <= PURGE_MAX) {
            return before.first();
        }
        long from = before.first() + Math.floorMod((before.last() * SCATTER) >>> 1, numbers);
        return Sql.of("SELECT MIN(operation_number) FROM " + table + FenceTable.whereResource(connection), resource)
                .plus(" AND operation_number >= ?", from)
                .rows(connection, Sql.UNTIMED, row -> row.getLong(1))
                .get(0);
    }

    /** @param base {@link Retention#base} of the operations to be deleted */
    private void delete(Connection connection, String table, Found before, long from, long base, Retention kept)
            throws SQLException {
        Sql delete = Sql.of("DELETE FROM " + table + FenceTable.whereResource(connection), resource)
                .plus(" AND operation_number BETWEEN ? AND ?", from, from + PURGE_MAX - 1)
                .plus(" AND recorded_millis BETWEEN ? AND ?", base, base + Retention.TIMES - 1)
                .plus(" AND (operation_number <= ?", before.last() + 1 - kept.count())
                .plus(" OR recorded_millis < ?)", base + before.nowMillis() - kept.ageMillis());
        // On PostgreSQL a refusal aborts the transaction. A savepoint costs requests, so it is set only while in doubt.
        boolean aborts = Dialect.of(connection) == Dialect.POSTGRESQL;
        Savepoint undo = aborts && !hasDeleted ? connection.setSavepoint() : null;
        try {
            delete.write(connection, Sql.UNTIMED);
            hasDeleted = true;
        } catch (SQLException failure) {
            hasDeleted = false;
            if (!SqlFailures.isNotAllowed(failure) || (aborts && undo == null)) {
                throw failure;
            }
            if (undo != null) {
                connection.rollback(undo);
            }
            warnOfNoPurge(table, failure);
        }
        if (undo != null) {
            connection.releaseSavepoint(undo);
        }
    }

    private static void warnOfNoPurge(String table, SQLException refusal) {
        if (WARNED.compareAndSet(false, true)) {
            LOG.warn(
                    "operations-not-purged cause=\"{}\" remedy=\"GRANT DELETE ON {} to this user; until then the table"
                            + " grows\"",
                    LogText.escaped(SqlFailures.summary(refusal)),
                    LogText.escaped(table));
        }
    }
}
