package io.mandate.store.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;

/** What PostgreSQL's driver offers beyond JDBC. By reflection, because a store does not depend on a driver. */
final class PostgresDriver {
    private PostgresDriver() {}

    /** The payloads of the notifications that arrive within a time. Fails at once when the connection is closed. */
    static Set<String> awaitNotifications(Connection connection, int millis) throws SQLException {
        try {
            Class<?> driver = type(connection, "PGConnection");
            Object[] heard = (Object[])
                    driver.getMethod("getNotifications", int.class).invoke(connection.unwrap(driver), millis);
            Method payload = type(connection, "PGNotification").getMethod("getParameter");
            Set<String> payloads = new HashSet<>();
            for (Object notification : heard == null ? new Object[0] : heard) {
                payloads.add((String) payload.invoke(notification));
            }
            return payloads;
        } catch (ReflectiveOperationException failure) {
            throw failed("notifications", failure);
        }
    }

    /** Whether the login was answered by the process that runs the statements. A pooler makes up an id. */
    static boolean isDirect(Connection connection) throws SQLException {
        try {
            Class<?> driver = type(connection, "PGConnection");
            Object atLogin = driver.getMethod("getBackendPID").invoke(connection.unwrap(driver));
            return atLogin.toString().equals(Queries.text(connection, "SELECT pg_backend_pid()"));
        } catch (ReflectiveOperationException failure) {
            throw failed("process id", failure);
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
