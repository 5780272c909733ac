package io.mandate.election.internal.jdbc.sql;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.time.Duration;

/**
 * Backs up a statement's query timeout with a slightly longer socket timeout. The drivers of PostgreSQL and MySQL
 * cancel a statement over a second connection, which some proxies drop or send to another server. The socket timeout
 * always works, but closes the connection.
 */
final class NetworkDeadline {
    /** The time that a cancel request gets to connect and to take effect. */
    private static final Duration MARGIN = Duration.ofSeconds(3);

    interface Call<T> {
        T run() throws SQLException;
    }

    private NetworkDeadline() {}

    static <T> T within(Connection connection, Duration timeout, Call<T> call) throws SQLException {
        int limitMillis = (int) timeout.plus(MARGIN).toMillis();
        int beforeMillis = cancelsByRequest(connection) ? presentMillis(connection) : -1;
        if (beforeMillis < 0 || (beforeMillis > 0 && beforeMillis <= limitMillis)) {
            return call.run();
        }
        connection.setNetworkTimeout(Runnable::run, limitMillis);
        try {
            return call.run();
        } catch (SQLException failure) {
            throw SqlFailures.hasCause(failure, SocketTimeoutException.class) ? notCancelled(failure) : failure;
        } finally {
            restore(connection, beforeMillis);
        }
    }

    /**
     * Whether the driver enforces a query timeout by a cancel request. MariaDB's own driver, the only driver that
     * reports the product name "MariaDB", lets the server enforce the timeout instead.
     */
    private static boolean cancelsByRequest(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return "PostgreSQL".equals(product) || "MySQL".equals(product);
    }

    /** Returns the connection's current socket timeout, or -1 if the driver does not support one. */
    private static int presentMillis(Connection connection) throws SQLException {
        try {
            return connection.getNetworkTimeout();
        } catch (SQLFeatureNotSupportedException none) {
            return -1;
        }
    }

    private static void restore(Connection connection, int millis) {
        try {
            connection.setNetworkTimeout(Runnable::run, millis);
        } catch (SQLException closed) {
            // Ignore this: only a closed connection refuses the call, and the statement's own exception says why it was
            // closed.
        }
    }

    /**
     * Returns the exception for a statement that the socket timeout has ended. It keeps the SQLState of the broken
     * connection, by which a pool knows to discard the connection.
     */
    private static SQLException notCancelled(SQLException failure) {
        return new SQLTimeoutException(
                "the statement was not cancelled in time, so its connection was closed: check that the server"
                        + " answers, and that no proxy drops cancel requests",
                failure.getSQLState(),
                failure);
    }
}
