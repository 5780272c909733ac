package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Makes each statement on a pooled connection a transaction of its own that may write and reads what is committed, and
 * leaves the connection as it was. Thread-safe.
 */
final class Transactions {
    /** What the pool's connections are like. Not asked each time, since some drivers ask the server. */
    private record Defaults(boolean readOnly, boolean uncommitted) {}

    private volatile @Nullable Defaults defaults;

    <A> A run(Connection connection, Requests.Request<A> request) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.setAutoCommit(true);
            try {
                return runCommitted(connection, request);
            } finally {
                connection.setAutoCommit(false);
            }
        }
        return runCommitted(connection, request);
    }

    private <A> A runCommitted(Connection connection, Requests.Request<A> request) throws SQLException {
        Defaults usual = defaults;
        if (usual == null) {
            int isolation = connection.getTransactionIsolation();
            usual = new Defaults(connection.isReadOnly(), isolation == Connection.TRANSACTION_READ_UNCOMMITTED);
            defaults = usual;
        }
        if (usual.readOnly) {
            connection.setReadOnly(false);
        }
        if (usual.uncommitted) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
        try {
            return request.run(connection);
        } catch (SQLException | RuntimeException failure) {
            // The next connection may lead to another server, with other defaults.
            defaults = null;
            throw failure;
        } finally {
            if (usual.uncommitted) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            }
            if (usual.readOnly) {
                connection.setReadOnly(true);
            }
        }
    }
}
