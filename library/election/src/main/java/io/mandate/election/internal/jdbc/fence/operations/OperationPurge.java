package io.mandate.election.internal.jdbc.fence.operations;

import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.operations.OperationTable.Found;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.Savepoints;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes the records of completed {@code once} operations that have exceeded their {@link Retention}. It deletes small
 * batches within the transactions that record new operations. Thread-safe.
 */
public final class OperationPurge {
    /**
     * The most rows that the purge after one operation deletes. It exceeds the one row that the operation adds, so that
     * a backlog shrinks, and is small enough for a fast purge.
     */
    private static final int ROWS_MAX = 100;

    /**
     * The divisor for the slack of the count limit. A purge by count starts only when the limit is exceeded by a
     * thousandth, or by one batch if that is less, so that few calls pay for a purge.
     */
    private static final int SLACK = 1_000;

    /** Scatters consecutive numbers: 2^64 divided by the golden ratio (Knuth, TAOCP 6.4). */
    private static final long SCATTER = 0x9E37_79B9_7F4A_7C15L;

    private static final Logger LOG = GuardLog.of("OperationTable");

    /**
     * Whether the warning about a refused purge has been logged. It is logged once for each process, because a process
     * may have a guard for each key of a lock.
     */
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private record Latest(long nowMillis, long count, long recordedMillis) {}

    private final Retention retention;

    /** True if the last purge succeeded; false before the first purge, and after a purge has failed. */
    private volatile boolean hasDeleted;

    OperationPurge(Retention retention) {
        this.retention = retention;
    }

    /**
     * Deletes a batch of expired operations after a new operation was recorded. If the oldest row has expired, the
     * batch consists of operations with that row's retention. Otherwise it consists of operations with this guard's
     * retention.
     */
    void run(OperationTable table, @Nullable MySqlOperations mySql, Found before) throws SQLException {
        if (before.first() == 0) {
            return;
        }
        long baseOfFirst = before.firstMillis() - before.firstMillis() % Retention.TIMES;
        Expired likeFirst = Expired.of(baseOfFirst, retention.forRow(table.resource(), before.firstMillis()), before);
        Expired own = Expired.of(retention.base(), retention, before);
        long number = before.first() + Math.min(retention.count() / SLACK, ROWS_MAX - 1);
        if (likeFirst.wouldInclude(number, before.firstMillis())) {
            delete(table, mySql, before.first(), before, likeFirst);
        } else if (own.wouldInclude(number, before.firstMillis())) {
            delete(table, mySql, somewhere(table, mySql, before), before, own);
        }
    }

    /**
     * Deletes the operations of a resource whose fence this transaction has deleted. Returns false if an operation must
     * still be kept; the caller must then roll back. The retention is in the high bits of {@code recorded_millis}, so
     * the largest value belongs to the latest operation among those with the same retention.
     */
    public static boolean deleteAllIfPast(
            Connection connection, GuardSchema schema, String resource, JdbcGuardOptions options) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        Retention own = Retention.of(options.retentionAge(), options.retentionCount());
        Sql rows = Sql.of(
                " FROM " + schema.table(connection, OperationTable.NAME) + FenceTable.whereResource(connection),
                resource);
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

    /**
     * Returns a pseudo-random operation number at which to start a purge. The oldest rows may have a longer retention,
     * and no index finds this guard's expired operations behind those rows. So each purge tries another position. If
     * earlier purges have deleted the row at that position, the next remaining operation is returned.
     */
    private static long somewhere(OperationTable table, @Nullable MySqlOperations mySql, Found before)
            throws SQLException {
        long numbers = before.last() - before.first() + 1;
        if (numbers <= ROWS_MAX) {
            return before.first();
        }
        long from = before.first() + Math.floorMod((before.last() * SCATTER) >>> 1, numbers);
        if (mySql != null) {
            return mySql.numberFrom(from);
        }
        Sql later = table.rows().plus(" AND operation_number >= ?", from);
        Sql next = table.dialect() == Dialect.POSTGRESQL
                ? Sql.of("SELECT operation_number").plus(later).plus(" ORDER BY operation_number LIMIT 1")
                : Sql.of("SELECT MIN(operation_number)").plus(later);
        return next.number(table.connection());
    }

    private void delete(OperationTable table, @Nullable MySqlOperations mySql, long from, Found before, Expired expired)
            throws SQLException {
        Connection connection = table.connection();
        long to = Math.min(from + ROWS_MAX - 1, before.last());
        // On PostgreSQL a refusal aborts the transaction, so set a savepoint until a purge has succeeded.
        boolean aborts = table.dialect() == Dialect.POSTGRESQL;
        Savepoint undo = aborts && !hasDeleted ? connection.setSavepoint() : null;
        try {
            if (mySql != null) {
                mySql.delete(from, to, expired);
            } else {
                Sql.of("DELETE")
                        .plus(numbered(table, from, to))
                        .plus(expired.condition())
                        .write(connection, Sql.UNTIMED);
            }
            hasDeleted = true;
        } catch (SQLException failure) {
            hasDeleted = false;
            if (!SqlFailures.isNotAllowed(failure) || (aborts && undo == null)) {
                throw failure;
            }
            if (undo != null) {
                Savepoints.rollBack(connection, undo);
            }
            warnOfNoPurge(table.name(), failure);
        }
        if (undo != null) {
            connection.releaseSavepoint(undo);
        }
    }

    /**
     * Returns the FROM and WHERE clauses that select the operations in a range of numbers. On PostgreSQL, a subquery
     * with ORDER BY forces the right index, and the rows are then selected by their ctid.
     */
    private static Sql numbered(OperationTable table, long from, long to) throws SQLException {
        Sql rows = table.rows().plus(" AND operation_number BETWEEN ? AND ?", from, to);
        if (!PostgresServer.has(table.fence())) {
            return rows;
        }
        // A ctid is unique only within one partition of a partitioned table, so compare the resource again.
        return Sql.of(" FROM " + table.name() + " WHERE ctid = ANY (ARRAY(SELECT ctid")
                .plus(rows)
                .plus(" ORDER BY operation_number LIMIT " + ROWS_MAX + ")) AND resource || '' = ?", table.resource());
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
