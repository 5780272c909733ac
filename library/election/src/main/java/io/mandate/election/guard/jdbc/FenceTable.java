package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.spi.jdbc.RowCount;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The largest token of each resource.
 *
 * <p>The comparison is part of the UPDATE, which sees the row as last committed, or fails with a serialization failure
 * if its snapshot is older. A SELECT before it would be answered from the snapshot, and admit a stale writer (Yuzu
 * #4015). The row stays locked until the transaction ends, so that no larger token can come between the comparison and
 * the work's writes.
 *
 * <p>A database may roll a transaction back and run the next statement in a new one, as MySQL does after a deadlock. So
 * a transaction puts a {@link Mark} into the low bits of the row's version, and takes it out before it commits. If the
 * mark is gone, so are the lock and the changes until then. Counting versions would not do: another writer of the same
 * term, who waited for the row, reaches the same count. Versions still only grow.
 */
final class FenceTable {
    static final String NAME = "mandate_fence";

    /** What a version grows by. It leaves 20 bits for a mark, and room for 4·10^12 writes of one resource. */
    private static final long STRIDE = 1 << 20;

    /** Writers of one term are in one process, so that a counter tells their transactions apart. */
    private static final AtomicLong MARKS = new AtomicLong();

    /**
     * The low bits of the version while a transaction holds the row.
     *
     * @param outer what takes their place afterwards: the mark of an enclosing write in the same transaction, or 0
     */
    record Mark(long own, long outer) {
        static Mark next(long outer) {
            return new Mark(1 + MARKS.getAndIncrement() % (STRIDE - 1), outer);
        }
    }

    private final GuardSchema schema;
    private final String resource;
    private final Duration lockTimeout;

    FenceTable(JdbcGuardOptions options, GuardSchema schema) {
        this.schema = schema;
        this.resource = options.resource();
        this.lockTimeout = options.lockTimeout();
    }

    /**
     * Locks the row until the transaction ends, and writes the term's token into it.
     *
     * @throws io.mandate.election.guard.StaleTokenException if the row has a larger one
     * @throws io.mandate.election.guard.WrongElectionException if the row is another election's
     * @throws SQLTransactionRollbackException if another writer made the row at the same time
     * @throws SQLTimeoutException if another transaction kept the row for longer than the lock timeout
     */
    void advance(Connection connection, Term term) throws SQLException {
        advance(connection, term, "version", STRIDE);
    }

    /** As {@link #advance}, as the first statement of a transaction, which it marks. */
    Mark advanceAndMark(Connection connection, Term term) throws SQLException {
        Mark mark = Mark.next(0);
        advance(connection, term, "version - " + lowBits(connection), STRIDE + mark.own());
        return mark;
    }

    /** Marks a transaction that holds the row, and may have a mark already. */
    Mark mark(Connection connection) throws SQLException {
        String table = schema.table(connection, NAME);
        Mark mark;
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT version FROM " + table + whereResource(connection))) {
            statement.setString(1, resource);
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw changedMeanwhile(table, null);
                }
                mark = Mark.next(row.getLong(1) % STRIDE);
            }
        }
        try (PreparedStatement statement = connection.prepareStatement(
                "UPDATE " + table + " SET version = version + ?" + whereResource(connection))) {
            statement.setLong(1, STRIDE - mark.outer() + mark.own());
            statement.setString(2, resource);
            statement.executeUpdate();
        }
        return mark;
    }

    /**
     * Takes a mark out. An UPDATE, so that it reads no snapshot, and holds the row even if the mark was committed.
     *
     * @return false if the row does not have it
     */
    boolean unmark(Connection connection, Term term, Mark mark) throws SQLException {
        String sql = "UPDATE " + schema.table(connection, NAME) + " SET version = version + ?"
                + whereResource(connection) + " AND token = ? AND " + lowBits(connection) + " = ?";
        RowCount count = Dialect.of(connection).rowCount();
        try (PreparedStatement statement = connection.prepareStatement(count.text(sql))) {
            statement.setLong(1, STRIDE - mark.own() + mark.outer());
            statement.setString(2, resource);
            statement.setLong(3, term.token());
            statement.setLong(4, mark.own());
            return executeWithin(statement, count) > 0;
        }
    }

    static String whereResource(Connection connection) throws SQLException {
        return " WHERE " + Dialect.of(connection).resource() + " = ?";
    }

    private static String lowBits(Connection connection) throws SQLException {
        return Dialect.of(connection).remainder("version", STRIDE);
    }

    /** The version becomes the sum of an expression and a step. */
    private void advance(Connection connection, Term term, String base, long step) throws SQLException {
        String table = schema.table(connection, NAME);
        long startNanos = System.nanoTime();
        try {
            if (update(connection, table, term, base, step) == 0) {
                refuseOrInsert(connection, table, term, step);
            }
        } catch (SQLException failure) {
            if (SqlFailures.isTimeout(failure)) {
                throw new SQLTimeoutException(
                        "another transaction, perhaps of a paused process, did not release the row of resource "
                                + resource + " in " + table + " within " + lockTimeout.toSeconds()
                                + " s; end it, have the database end idle transactions (idleTransactionTimeout), or"
                                + " raise the lock timeout; a write that began within the work of another one waits"
                                + " for itself: use the connection that the work was given" + ifCutShort(startNanos),
                        failure.getSQLState(),
                        failure);
            }
            throw SqlFailures.ofTable(table, failure);
        }
    }

    private String ifCutShort(long startNanos) {
        Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
        return waited.compareTo(lockTimeout) >= 0
                ? ""
                : "; the database ended the wait after " + waited.toMillis()
                        + " ms by a limit of its own, such as lock_timeout or busy_timeout: raise that too";
    }

    private int update(Connection connection, String table, Term term, String base, long step) throws SQLException {
        String sql = "UPDATE " + table + " SET token = ?, version = " + base + " + ?" + whereResource(connection)
                + " AND election = ? AND token <= ?";
        RowCount count = Dialect.of(connection).rowCount();
        try (PreparedStatement statement = connection.prepareStatement(count.text(sql))) {
            statement.setLong(1, term.token());
            statement.setLong(2, step);
            statement.setString(3, resource);
            statement.setString(4, term.election());
            statement.setLong(5, term.token());
            return executeWithin(statement, count);
        }
    }

    private void refuseOrInsert(Connection connection, String table, Term term, long version) throws SQLException {
        String sql = "SELECT election, token FROM " + table + whereResource(connection);
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, resource);
            try (ResultSet row = statement.executeQuery()) {
                if (row.next()) {
                    throw refusal(table, term, new Fence(row.getString(1), row.getLong(2)));
                }
            }
        }
        insert(connection, table, term, version);
    }

    /** The row exists, and was not updated: throws why, unless the row was just made. */
    private SQLException refusal(String table, Term term, Fence present) {
        present.admit(resource, term);
        return changedMeanwhile(table, null);
    }

    private SQLException changedMeanwhile(String table, @Nullable SQLException cause) {
        return new SQLTransactionRollbackException(
                "the row of resource " + resource + " in " + table
                        + " was made by another transaction at the same time: run the transaction again",
                SqlFailures.SERIALIZATION_FAILURE,
                cause);
    }

    private void insert(Connection connection, String table, Term term, long version) throws SQLException {
        String sql = "INSERT INTO " + table + " (" + Dialect.of(connection).resource()
                + ", election, token, version) VALUES (?, ?, ?, ?)";
        RowCount count = Dialect.of(connection).rowCount();
        try (PreparedStatement statement = connection.prepareStatement(count.text(sql))) {
            statement.setString(1, resource);
            statement.setString(2, term.election());
            statement.setLong(3, term.token());
            statement.setLong(4, version);
            executeWithin(statement, count);
        } catch (SQLException failure) {
            if (SqlFailures.isIntegrityViolation(failure)) {
                throw changedMeanwhile(table, failure);
            }
            throw failure;
        }
    }

    /** Restores the query timeout, which some drivers (H2) keep for the whole connection. */
    private int executeWithin(PreparedStatement statement, RowCount count) throws SQLException {
        int before = statement.getQueryTimeout();
        statement.setQueryTimeout((int) lockTimeout.toSeconds());
        try {
            return count.execute(statement);
        } finally {
            statement.setQueryTimeout(before);
        }
    }
}
