package io.mandate.election.internal.shared.integration;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
import io.mandate.election.internal.jdbc.sql.SnapshotReads;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Finds out whether a JDBC transaction at REPEATABLE READ may be reading from a snapshot that it took earlier, and so
 * may miss later commits. It does not report transactions at other levels, including SERIALIZABLE.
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

    /**
     * As {@link #mayHaveBegun}, but returns false without evidence of a snapshot. On PostgreSQL, any statement begins a
     * snapshot. On other databases only a query without locks begins a snapshot, and the connections of an exactly-once
     * job or of a check can tell such queries from other statements. On any other connection, a transaction counts as
     * soon as its driver reports that it has begun.
     */
    public static boolean hasBegun(Connection connection) throws SQLException {
        boolean isFollowed =
                connection.isWrapperFor(SnapshotReads.class) && Dialect.of(connection) != Dialect.POSTGRESQL;
        boolean hasRead = isFollowed
                ? connection.unwrap(SnapshotReads.class).exist()
                : Boolean.TRUE.equals(DriverInternals.hasBegunTransaction(connection));
        return hasRead && mayHaveBegun(connection);
    }
}
