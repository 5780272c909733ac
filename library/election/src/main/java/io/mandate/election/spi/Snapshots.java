package io.mandate.election.spi;

import io.mandate.election.internal.sql.DriverInternals;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Finds out whether a JDBC transaction at REPEATABLE READ may be reading from a snapshot that it took earlier, and so
 * may miss later commits. It does not report transactions at other levels, including SERIALIZABLE.
 *
 * @since 0.1
 */
public final class Snapshots {
    private Snapshots() {}

    /**
     * Returns whether the connection's transaction is at REPEATABLE READ, and may have read already. This costs at most
     * one request, which begins no snapshot.
     */
    public static boolean mayHaveBegun(Connection connection) throws SQLException {
        return !connection.getAutoCommit()
                && !Boolean.FALSE.equals(DriverInternals.hasBegunTransaction(connection))
                && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ;
    }
}
