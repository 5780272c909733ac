package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Runs a request on a connection that is in auto-commit mode, writable, and at least READ COMMITTED, whatever defaults
 * the application's pool has. It restores the connection's settings afterwards. Thread-safe.
 */
final class Transactions {
    /**
     * Whether the last inspected connection needed no change. The isolation level and read-only flag of later ones are
     * then not inspected until a request fails, because that costs a round trip with some drivers.
     */
    private volatile boolean ordinary;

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
        boolean asks = !ordinary;
        boolean uncommitted = asks && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
        boolean readOnly = asks && connection.isReadOnly();
        if (asks) {
            ordinary = !uncommitted && !readOnly;
        }
        if (readOnly) {
            connection.setReadOnly(false);
        }
        if (uncommitted) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
        try {
            return request.run(connection);
        } catch (SQLException | RuntimeException failure) {
            // The next connection may lead to another server, with other defaults.
            ordinary = false;
            throw failure;
        } finally {
            if (uncommitted) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            }
            if (readOnly) {
                connection.setReadOnly(true);
            }
        }
    }
}
