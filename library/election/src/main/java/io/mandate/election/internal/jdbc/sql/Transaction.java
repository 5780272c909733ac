package io.mandate.election.internal.jdbc.sql;

import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One transaction on a connection borrowed from a data source. Closing it rolls back unless it was committed, and
 * restores auto-commit and isolation. If that fails, the connection is aborted where the driver supports that, so that
 * the pool does not reuse it with changed settings. Confined to its thread.
 */
public final class Transaction implements AutoCloseable {
    private static final Logger LOG = GuardLog.of("Transaction");

    private static final String ACTIVE_TRANSACTION = "25001";

    private final Connection connection;
    private final boolean autoCommitBefore;
    /** The isolation level to restore when closing; null if the level was not changed. */
    private final @Nullable Integer isolationBefore;

    private boolean committed;
    private boolean broken;

    private Transaction(Connection connection, boolean autoCommitBefore, @Nullable Integer isolationBefore) {
        this.connection = connection;
        this.autoCommitBefore = autoCommitBefore;
        this.isolationBefore = isolationBefore;
    }

    /**
     * Borrows a connection, and begins a transaction on it.
     *
     * @param isolation an isolation level of {@link Connection}, or null to keep the connection's level. With null the
     *     level is not even read, because that is a round trip in some drivers
     */
    public static Transaction begin(DataSource dataSource, @Nullable Integer isolation) throws SQLException {
        Connection connection = dataSource.getConnection();
        Integer before = null;
        try {
            boolean autoCommit = connection.getAutoCommit();
            if (isolation != null && beginsAt(connection, isolation)) {
                return new Transaction(connection, autoCommit, null);
            }
            if (isolation != null) {
                int level = connection.getTransactionIsolation();
                if (level != isolation) {
                    connection.setTransactionIsolation(isolation);
                    before = level;
                }
            }
            connection.setAutoCommit(false);
            return new Transaction(connection, autoCommit, before);
        } catch (SQLException | RuntimeException | Error failure) {
            // Discard the connection, because it is unknown which of its settings were changed.
            discard(connection, failure);
            throw failure;
        }
    }

    /**
     * Sets the isolation level for this transaction only, on PostgreSQL. The driver's method would set the level of the
     * session, which a pooler such as PgBouncer passes on to other clients. Returns false if the caller has to use the
     * driver's method instead.
     */
    private static boolean beginsAt(Connection connection, int isolation) throws SQLException {
        if (Dialect.of(connection) != Dialect.POSTGRESQL) {
            return false;
        }
        String level = switch (isolation) {
            case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
            case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE READ";
            default -> "READ COMMITTED";
        };
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET TRANSACTION ISOLATION LEVEL " + level);
            return true;
        } catch (SQLException refusal) {
            if (!ACTIVE_TRANSACTION.equals(refusal.getSQLState())) {
                throw refusal;
            }
            // With autosave, the driver sets a savepoint first, and the level cannot be set after a savepoint.
            connection.rollback();
            connection.setAutoCommit(true);
            return false;
        }
    }

    public Connection connection() {
        return connection;
    }

    /** Whether the connection came with auto-commit, so that no earlier borrower can have left a transaction on it. */
    public boolean isNew() {
        return autoCommitBefore;
    }

    public void commit() throws SQLException {
        connection.commit();
        committed = true;
    }

    /**
     * Rolls back unless the transaction was committed. It never throws, because a caller would then mistake a committed
     * write for a failed one.
     */
    @Override
    public void close() {
        try {
            if (!committed) {
                connection.rollback();
            }
            // Only after the rollback: enabling auto-commit commits an open transaction.
            if (autoCommitBefore) {
                connection.setAutoCommit(true);
            }
            if (isolationBefore != null) {
                connection.setTransactionIsolation(isolationBefore);
            }
            connection.close();
        } catch (SQLException | RuntimeException failure) {
            LOG.warn(
                    "connection-discarded committed={} cause=\"{}\"", committed, LogText.escaped(failure.getMessage()));
            broken = true;
            discard(connection, failure);
        }
    }

    /** Whether {@link #close} has found that the connection no longer works. */
    public boolean isBroken() {
        return broken;
    }

    /**
     * Aborts the connection before returning it to the pool, so that the pool does not lend it again and the database
     * ends its transaction.
     */
    private static void discard(Connection connection, Throwable why) {
        try {
            abortIfPossible(connection);
            connection.close();
        } catch (SQLException | RuntimeException alsoBroken) {
            // A driver may throw the same exception again, and an exception cannot suppress itself.
            if (alsoBroken != why) {
                why.addSuppressed(alsoBroken);
            }
        }
    }

    private static void abortIfPossible(Connection connection) throws SQLException {
        try {
            connection.abort(Runnable::run);
        } catch (SQLFeatureNotSupportedException asOnSpanner) {
            // The driver cannot abort. The caller still closes the connection, so that the pool gets it back.
        }
    }
}
