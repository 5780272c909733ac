package io.mandate.election.internal.fence;

import io.mandate.election.internal.fence.OperationTable.Found;
import io.mandate.election.internal.sql.Dialect;
import io.mandate.election.internal.sql.Sql;
import io.mandate.election.internal.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads and deletes operations on MySQL and MariaDB, without locking a gap that another resource writes to.
 *
 * <p>Only a locking read sees past an old snapshot, and at SERIALIZABLE every read locks. InnoDB then also locks the
 * gaps before and after the rows, which at both ends of a resource are shared with its neighbours. So two temporary
 * rows <em>bracket</em> the resource's numbers, and all reads stay between them. They are deleted at once, but stay in
 * the index until the transaction ends. The lower one has the operation's id, so its insertion tells whether that is
 * new.
 */
record MySqlOperations(OperationTable table, boolean brackets) {
    /** The id of the upper bracket. No operation's id begins with a space. */
    private static final String UPPER = " bracket";

    /** Grows, so that each pair of brackets lies within the deleted ones, and no read has to step over those. */
    private static final AtomicLong PAIRS = new AtomicLong();

    /** A user who may not delete would leave the brackets behind, and so reads the snapshot. */
    static MySqlOperations of(OperationTable table, Passage passage) throws SQLException {
        boolean readsLock = passage.mayHaveSnapshot()
                || table.connection().getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE;
        return new MySqlOperations(table, readsLock && mayDelete(table));
    }

    Found find(String operationId) throws SQLException {
        if (!brackets) {
            return table.find(operationId);
        }
        long pair = PAIRS.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis() * 1_000));
        long lower = Long.MIN_VALUE + pair;
        long upper = Long.MAX_VALUE - pair;
        boolean isNew = Sql.of("INSERT IGNORE INTO " + table.name())
                        .plus(" (resource, operation_id, operation_number, token, recorded_millis, result) VALUES")
                        .plus(" (?, ?, ?, 0, 0, ''),", table.resource(), operationId, lower)
                        .plus(" (?, ?, ?, 0, 0, '')", table.resource(), UPPER, upper)
                        .write(table.connection(), table.fence().timeout())
                == 2;
        try {
            return isNew ? bounds(lower, upper) : done(operationId);
        } finally {
            delete(UPPER);
            if (isNew) {
                delete(operationId);
            }
        }
    }

    /** Returns the smallest number from this one on. */
    long numberFrom(long from, long last) throws SQLException {
        return between("n.operation_number", from - 1, last + 1)
                .plus(" ORDER BY n.operation_number LIMIT 1" + locking())
                .number(table.connection());
    }

    /** Deletes by primary key, because a range would lock its gaps. The condition is on the table {@code o}. */
    void delete(long from, long to, Sql condition) throws SQLException {
        List<String> ids = between("o.operation_id", from - 1, to + 1)
                .plus(condition)
                .plus(locking())
                .rows(table.connection(), Sql.UNTIMED, row -> row.getString(1));
        for (String id : ids) {
            delete(id);
        }
    }

    private Found bounds(long lower, long upper) throws SQLException {
        Dialect dialect = table.dialect();
        Found first = between(dialect.now() + ", n.operation_number, o.recorded_millis", lower, upper + 1)
                .plus(" ORDER BY n.operation_number LIMIT 1 FOR UPDATE")
                .rows(
                        table.connection(),
                        Sql.UNTIMED,
                        row -> new Found(null, dialect.millis(row, 1), row.getLong(2), row.getLong(3), 0))
                .get(0);
        if (first.first() == upper) {
            return new Found(null, first.nowMillis(), 0, 0, 0);
        }
        long last = between("n.operation_number", lower, upper)
                .plus(" ORDER BY n.operation_number DESC LIMIT 1 FOR UPDATE")
                .number(table.connection());
        return new Found(null, first.nowMillis(), first.first(), first.firstMillis(), last);
    }

    private Found done(String operationId) throws SQLException {
        List<Found> found = Sql.of("SELECT operation_id, result, resource")
                .plus(table.rows())
                .plus(" AND operation_id = ? FOR UPDATE", operationId)
                .rows(table.connection(), Sql.UNTIMED, row -> new Found(table.result(row, 1, operationId), 0, 0, 0, 0));
        if (found.isEmpty()) {
            throw new SQLException("table " + table.name() + " has refused a row of " + table.resource()
                    + " without having it: create the table as in META-INF/mandate/sql");
        }
        return found.get(0);
    }

    /**
     * Selects by number. The index of the numbers has all that is read of {@code n}, and the primary key finds the
     * rest. Otherwise a small table would be scanned, and all of its rows locked.
     */
    private Sql between(String columns, long above, long below) {
        return Sql.of("SELECT " + columns + " FROM " + table.name() + " n IGNORE INDEX (PRIMARY) STRAIGHT_JOIN ")
                .plus(table.name() + " o FORCE INDEX (PRIMARY) ON o.resource = n.resource")
                .plus(" AND o.operation_id = n.operation_id WHERE n.resource = ?", table.resource())
                .plus(" AND n.operation_number > ? AND n.operation_number < ?", above, below);
    }

    private String locking() {
        return brackets ? " FOR UPDATE" : "";
    }

    private void delete(String operationId) throws SQLException {
        Sql.of("DELETE")
                .plus(table.rows())
                .plus(" AND operation_id = ?", operationId)
                .write(table.connection(), Sql.UNTIMED);
    }

    private static boolean mayDelete(OperationTable table) throws SQLException {
        try {
            Sql.of("DELETE").plus(table.rows()).plus(" AND 1 = 0").write(table.connection(), Sql.UNTIMED);
            return true;
        } catch (SQLException refusal) {
            if (SqlFailures.isNotAllowed(refusal)) {
                return false;
            }
            throw refusal;
        }
    }
}
