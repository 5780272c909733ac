package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/**
 * Runs a request with a temporary JDBC network timeout, so that it cannot wait forever for a silent server, provided
 * that the driver supports such timeouts. {@link Connection#abort} is not enough, because some drivers abort by opening
 * another connection to the same server.
 */
final class NetworkTimeout {
    private NetworkTimeout() {}

    /** Runs the request with this network timeout, and then restores the connection's previous timeout. */
    static <A> A run(Connection connection, int millis, Requests.Request<A> request) throws SQLException {
        int usual;
        try {
            usual = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, millis);
        } catch (SQLFeatureNotSupportedException none) {
            return request.run(connection);
        }
        try {
            return request.run(connection);
        } finally {
            if (!connection.isClosed()) {
                connection.setNetworkTimeout(Runnable::run, usual);
            }
        }
    }
}
