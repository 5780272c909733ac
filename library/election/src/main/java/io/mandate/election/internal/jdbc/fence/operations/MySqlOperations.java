package io.mandate.election.internal.jdbc.fence.operations;

import io.mandate.election.internal.jdbc.fence.operations.OperationTable.Found;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads and deletes the records of completed {@code once} operations on MySQL and MariaDB, without taking gap locks
 * that would block other resources.
 *
 * <p>Only a locking read sees rows that are newer than the snapshot, and at SERIALIZABLE every read locks. InnoDB then
 * also locks the index gaps around the rows, and a resource shares its first and last gap with its neighbours. So two
 * temporary rows, the <em>brackets</em>, are inserted below and above the resource's operation numbers, and all reads
 * stay between them. They are deleted at once, but stay in the index until the transaction ends. The lower bracket has
 * the operation's id, so inserting it also shows whether the operation is new.
 */
record MySqlOperations(OperationTable table, boolean brackets) {
    /** The id of the upper bracket. No operation's id begins with a space. */
    private static final String UPPER = " bracket";

    /**
     * Numbers the pairs of brackets. Each new pair lies between the deleted earlier pairs, so that no read has to skip
     * deleted brackets.
     */
    private static final AtomicLong PAIRS = new AtomicLong();

    /**
     * How many operations with other retentions a purge skips at most before it stops. Each skip costs two requests.
     */
    private static final int KEPT_MAX = 4;

    private record Recorded(String id, long millis, long nowMillis) {}

    /**
     * Returns an instance that uses brackets if they are needed and the database user may delete rows. A user without
     * that privilege would leave the brackets behind, and therefore reads from the snapshot.
     */
    static MySqlOperations of(OperationTable table, boolean needsBrackets) throws SQLException {
        return new MySqlOperations(table, needsBrackets && mayDelete(table));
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
                        .plus(" (?, ?, ?, 0, 0, " + Sql.EMPTY_ON_MYSQL + "),", table.resource(), operationId, lower)
                        .plus(" (?, ?, ?, 0, 0, " + Sql.EMPTY_ON_MYSQL + ")", table.resource(), UPPER, upper)
                        .write(table.connection(), table.fence().timeout())
                == 2;
        Found found;
        try {
            found = isNew ? bounds(lower, upper) : done(operationId);
        } catch (SQLException failure) {
            try {
                deleteBrackets(operationId, isNew);
            } catch (SQLException sameCause) {
                // Keep the original failure. After a lost connection, a pool only reports "closed" for the cleanup.
                if (sameCause != failure) {
                    failure.addSuppressed(sameCause);
                }
            }
            throw failure;
        }
        deleteBrackets(operationId, isNew);
        return found;
    }

    /** Returns the smallest operation number that is at least {@code from}. Such an operation must exist. */
    long numberFrom(long from) throws SQLException {
        return edge("MIN", " > ?", from - 1);
    }

    /**
     * Deletes the expired operations with numbers from {@code from} to {@code to}. Each is deleted by its primary key,
     * because deleting a range would lock the gaps in it. There must be an operation after {@code to}.
     */
    void delete(long from, long to, Expired expired) throws SQLException {
        if (!brackets) {
            Sql ids = Sql.of("SELECT operation_id")
                    .plus(table.rows())
                    .plus(" AND operation_number BETWEEN ? AND ?", from, to)
                    .plus(expired.condition());
            for (String id : ids.rows(table.connection(), Sql.UNTIMED, row -> row.getString(1))) {
                delete(id);
            }
            return;
        }
        int kept = 0;
        for (long number = numberFrom(from); number <= to && kept < KEPT_MAX; number = numberFrom(number + 1)) {
            Recorded operation = recorded(number);
            if (expired.includes(number, operation.millis())) {
                delete(operation.id());
            } else if (expired.concerns(operation.millis())) {
                return;
            } else {
                kept++;
            }
        }
    }

    private Found bounds(long lower, long upper) throws SQLException {
        long first = numberFrom(lower + 1);
        Recorded oldest = recorded(first);
        return first == upper
                ? new Found(null, oldest.nowMillis(), 0, 0, 0)
                : new Found(null, oldest.nowMillis(), first, oldest.millis(), edge("MAX", " < ?", upper));
    }

    /**
     * Returns the MIN or MAX of the operation numbers within a bound. The server answers such an aggregate with one
     * index lookup. For a range or an ORDER BY it compares costs, and sometimes scans, and so locks, the whole index.
     */
    private long edge(String aggregate, String bound, long number) throws SQLException {
        return Sql.of("SELECT " + aggregate + "(operation_number)")
                .plus(table.rows())
                .plus(" AND operation_number" + bound, number)
                .plus(brackets ? " FOR UPDATE" : "")
                .number(table.connection());
    }

    private Recorded recorded(long number) throws SQLException {
        Dialect dialect = table.dialect();
        return Sql.of("SELECT operation_id, recorded_millis, " + dialect.now())
                .plus(table.rows())
                .plus(" AND operation_number = ? FOR UPDATE", number)
                .rows(
                        table.connection(),
                        Sql.UNTIMED,
                        row -> new Recorded(row.getString(1), row.getLong(2), dialect.millis(row, 3)))
                .get(0);
    }

    private Found done(String operationId) throws SQLException {
        List<Found> found = Sql.of("SELECT operation_id, result, resource")
                .plus(table.rows())
                .plus(" AND operation_id = ? FOR UPDATE", operationId)
                .rows(table.connection(), Sql.UNTIMED, row -> new Found(table.result(row, 1, operationId), 0, 0, 0, 0));
        if (found.isEmpty()) {
            throw new SQLException("table " + table.name() + " has refused a row of " + table.resource()
                    + " although it has no row for this operation: create the table as in META-INF/mandate/sql");
        }
        return found.get(0);
    }

    private void deleteBrackets(String operationId, boolean hasLower) throws SQLException {
        delete(UPPER);
        if (hasLower) {
            delete(operationId);
        }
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
