package io.mandate.store.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;

/**
 * Accesses the features of the PostgreSQL driver that JDBC lacks: notifications, the backend's process id and the
 * details of server warnings. It uses reflection, because this module depends on no driver.
 */
final class PostgresDriver {
    private PostgresDriver() {}

    /**
     * Receives the notifications of one connection. It looks up the driver's method only once, because that lookup
     * costs more than a poll.
     */
    static final class Inbox {
        private final Connection connection;
        private final Class<?> driver;
        private final Object unwrapped;
        private final Method notifications;

        Inbox(Connection connection) throws SQLException {
            try {
                this.connection = connection;
                this.driver = type(connection, "PGConnection");
                this.unwrapped = connection.unwrap(driver);
                this.notifications = driver.getMethod("getNotifications", int.class);
            } catch (ReflectiveOperationException failure) {
                throw failed("notifications", failure);
            }
        }

        /**
         * Waits up to the given time for notifications, and returns the payloads that other sessions have sent. Fails
         * at once when the connection is closed.
         */
        Set<String> await(int millis) throws SQLException {
            try {
                Object[] heard = (Object[]) notifications.invoke(unwrapped, millis);
                return heard == null || heard.length == 0 ? Set.of() : payloadsOfOthers(heard);
            } catch (ReflectiveOperationException failure) {
                throw failed("notifications", failure);
            }
        }

        private Set<String> payloadsOfOthers(Object[] heard) throws ReflectiveOperationException {
            Class<?> type = type(connection, "PGNotification");
            Method payload = type.getMethod("getParameter");
            Method sender = type.getMethod("getPID");
            Object self = driver.getMethod("getBackendPID").invoke(unwrapped);
            Set<String> payloads = new HashSet<>();
            for (Object notification : heard) {
                if (!self.equals(sender.invoke(notification))) {
                    payloads.add((String) payload.invoke(notification));
                }
            }
            return payloads;
        }
    }

    /**
     * Whether the connection reaches PostgreSQL without a pooler. It compares the process id from the login with that
     * of the process which runs the statements, because a pooler makes up the former.
     */
    static boolean isDirect(Connection connection) throws SQLException {
        try {
            Class<?> driver = type(connection, "PGConnection");
            Object atLogin = driver.getMethod("getBackendPID").invoke(connection.unwrap(driver));
            return atLogin.toString().equals(Queries.text(connection, "SELECT pg_backend_pid()"));
        } catch (ReflectiveOperationException failure) {
            throw failed("process id", failure);
        }
    }

    /**
     * Fails if somebody has cancelled the statement while its commit waited for a synchronous standby. PostgreSQL
     * reports success then, with a warning that has no SQLState of its own and is in the server's language.
     */
    static void requireReplicated(Statement statement) throws SQLException {
        for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (routine(warning).equals("SyncRepWaitForLSN")) {
                throw new SQLException(
                        "a write may not be on a synchronous standby (" + warning.getMessage()
                                + "): see whether one is connected",
                        warning);
            }
        }
    }

    /**
     * Returns the name of the server's internal routine that raised a warning, or an empty string if the driver does
     * not provide it.
     */
    private static String routine(SQLWarning warning) {
        try {
            Object message =
                    warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
            return String.valueOf(message.getClass().getMethod("getRoutine").invoke(message));
        } catch (ReflectiveOperationException notOfTheServer) {
            return "";
        }
    }

    private static Class<?> type(Connection connection, String name) throws ClassNotFoundException {
        return Class.forName(
                "org.postgresql." + name, true, connection.getClass().getClassLoader());
    }

    private static SQLException failed(String what, ReflectiveOperationException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof SQLException lost
                ? lost
                : new SQLException("PostgreSQL's driver has no " + what + ": " + cause, failure);
    }
}
