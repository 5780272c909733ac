package io.mandate.election.internal.jdbc.sql;

import io.mandate.election.spi.retry.LogText;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Calls vendor-specific methods of JDBC drivers by reflection, for example to find out whether a transaction is open.
 * Each public method returns null if the driver is unknown, lacks the method or cannot be unwrapped; the caller must
 * then make the safe assumption.
 */
public final class DriverInternals {
    /** The constant {@code QueryExecutor.QUERY_EXECUTE_AS_SIMPLE} of PostgreSQL's driver. */
    private static final int AS_SIMPLE_QUERY = 1024;

    /** The flag {@code SERVER_STATUS_IN_TRANS} of MySQL's protocol. */
    private static final int IN_TRANSACTION = 1;

    private static final Set<String> UNANSWERED = ConcurrentHashMap.newKeySet();

    /** Finding a method takes longer than the rest of a guard's check. */
    private static final ClassValue<Map<String, Method>> GETTERS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private DriverInternals() {}

    /** Whether the last answer of MySQL said that a transaction is under way, as Connector/J has noted it. */
    public static @Nullable Boolean isInTransaction(Connection connection) throws SQLException {
        Object own = unwrapped(connection, "com.mysql.cj.jdbc.JdbcConnection");
        try {
            return own == null
                    ? null
                    : (Boolean) get(get(get(own, "getSession"), "getServerSession"), "inTransactionOnServer");
        } catch (ReflectiveOperationException | ClassCastException otherVersion) {
            warnOnce("transaction-state", otherVersion);
            return null;
        }
    }

    /**
     * As {@link #hasBegunTransaction}, for a caller that would commit the transaction by mistake. Connector/J clears
     * its flags before each request, and leaves them so after a ping or a streamed result. This then takes one request.
     */
    public static @Nullable Boolean askForTransaction(Connection connection) throws SQLException {
        Object own = unwrapped(connection, "com.mysql.cj.jdbc.JdbcConnection");
        try {
            if (own != null
                    && get(get(get(own, "getSession"), "getServerSession"), "getStatusFlags")
                            .equals(0)) {
                try (Statement refreshing = connection.createStatement()) {
                    refreshing.execute("SELECT 1");
                }
            }
        } catch (ReflectiveOperationException otherVersion) {
            warnOnce("transaction-state", otherVersion);
            return null;
        }
        return hasBegunTransaction(connection);
    }

    /** As {@link #isInTransaction}, and also for the drivers of MariaDB and PostgreSQL. */
    public static @Nullable Boolean hasBegunTransaction(Connection connection) throws SQLException {
        try {
            Object own = innermost(connection);
            return switch (own.getClass().getPackageName()) {
                case "org.postgresql.jdbc" ->
                    Boolean.valueOf(!get(own, "getTransactionState").toString().equals("IDLE"));
                case "org.mariadb.jdbc" ->
                    Boolean.valueOf(((Integer) get(get(own, "getContext"), "getServerStatus") & IN_TRANSACTION) != 0);
                default -> isInTransaction(connection);
            };
        } catch (ReflectiveOperationException | ClassCastException otherVersion) {
            warnOnce("transaction-state", otherVersion);
            return null;
        }
    }

    /**
     * Whether PostgreSQL's driver shows that the open transaction has had no failure, after which it would not commit.
     */
    public static boolean isKnownToBeSound(Connection connection) throws SQLException {
        try {
            Object own = innermost(connection);
            return own.getClass().getPackageName().equals("org.postgresql.jdbc")
                    && get(own, "getTransactionState").toString().equals("OPEN");
        } catch (ReflectiveOperationException otherVersion) {
            return false;
        }
    }

    /**
     * Sends a query in PostgreSQL's simple protocol, and returns its first value. Proxies answer a SHOW themselves only
     * in that protocol.
     */
    public static @Nullable String simpleQuery(Connection connection, String sql) throws SQLException {
        if (!(unwrapped(connection, "org.postgresql.PGConnection") instanceof Connection own)) {
            return null;
        }
        try (Statement statement = own.createStatement()) {
            statement
                    .getClass()
                    .getMethod("executeWithFlags", String.class, int.class)
                    .invoke(statement, sql, AS_SIMPLE_QUERY);
            ResultSet row = statement.getResultSet();
            return row != null && row.next() ? row.getString(1) : null;
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof SQLException failure) {
                throw failure;
            }
            return null;
        } catch (ReflectiveOperationException otherVersion) {
            warnOnce("simple-query", otherVersion);
            return null;
        }
    }

    /**
     * Warns once for each question that the driver lacks an expected method. It does not warn if the method exists and
     * has thrown, as on a closed connection, because that says nothing about the driver's version.
     */
    public static void warnOnce(String question, Exception cause) {
        if (!(cause instanceof InvocationTargetException) && UNANSWERED.add(question)) {
            LoggerFactory.getLogger(DriverInternals.class)
                    .warn(
                            "driver-not-understood question={} cause=\"{}\" consequence=\"it counts as an"
                                    + " unknown driver\" remedy=\"upgrade Mandate\"",
                            question,
                            LogText.escaped(cause.toString()));
        }
    }

    /**
     * Returns the driver's own connection, which identifies a session through all wrappers. If the driver is unknown,
     * returns the connection that the outermost wrapper unwraps to.
     */
    public static Connection physical(Connection connection) throws SQLException {
        String driver = String.valueOf(connection.getMetaData().getDriverName());
        String type = switch (Dialect.of(connection)) {
            case POSTGRESQL -> "org.postgresql.PGConnection";
            case H2 -> "org.h2.jdbc.JdbcConnection";
            default -> driver.contains("MariaDB") ? "org.mariadb.jdbc.Connection" : "com.mysql.cj.jdbc.JdbcConnection";
        };
        return unwrapped(connection, type) instanceof Connection own ? own : innermost(connection);
    }

    /**
     * Whether a connection now unwraps to another one of the driver than before. A wrapper with a failover of its own,
     * such as that of AWS, replaces it without closing itself. This makes no request.
     *
     * @param physical what {@link #physical} has returned
     */
    public static boolean hasLeft(Connection connection, Connection physical) {
        try {
            return connection.isWrapperFor(physical.getClass()) && connection.unwrap(physical.getClass()) != physical;
        } catch (SQLException closedOrOpaque) {
            return false;
        }
    }

    /**
     * Returns the session id that the driver received at login. Behind a proxy this is the proxy's own id, and not the
     * server's.
     */
    public static @Nullable Long idAtLogin(Connection connection) throws SQLException {
        Object own = physical(connection);
        String getter = switch (own.getClass().getPackageName()) {
            case "org.postgresql.jdbc" -> "getBackendPID";
            case "org.mariadb.jdbc" -> "getThreadId";
            case "com.mysql.cj.jdbc" -> "getId";
            default -> null;
        };
        try {
            return getter == null ? null : ((Number) get(own, getter)).longValue();
        } catch (ReflectiveOperationException | ClassCastException otherVersion) {
            warnOnce("session-id", otherVersion);
            return null;
        }
    }

    /**
     * Waits for a notification on a channel of PostgreSQL without sending a request, and returns whether one has come.
     *
     * @param wait zero to look only at what the driver has already received
     */
    public static @Nullable Boolean hears(Connection connection, String channel, Duration wait) throws SQLException {
        Object own = physical(connection);
        try {
            int millis = wait.isZero() ? -1 : (int) wait.toMillis();
            Object heard =
                    own.getClass().getMethod("getNotifications", int.class).invoke(own, millis);
            for (Object notification : heard instanceof Object[] all ? all : new Object[0]) {
                if (get(notification, "getName").equals(channel)) {
                    return true;
                }
            }
            return false;
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause() instanceof SQLException failure ? failure : new SQLException(thrown.getCause());
        } catch (ReflectiveOperationException otherVersion) {
            warnOnce("notifications", otherVersion);
            return null;
        }
    }

    /** Returns the connection within a pool's wrapper, or the given one if that cannot be unwrapped. */
    static Connection innermost(Connection connection) throws SQLException {
        try {
            return connection.isWrapperFor(Connection.class) ? connection.unwrap(Connection.class) : connection;
        } catch (SQLFeatureNotSupportedException opaque) {
            return connection;
        }
    }

    public static Object get(Object target, String method) throws ReflectiveOperationException {
        Map<String, Method> known = GETTERS.get(target.getClass());
        Method getter = known.get(method);
        if (getter == null) {
            getter = target.getClass().getMethod(method);
            known.put(method, getter);
        }
        return getter.invoke(target);
    }

    /**
     * Unwraps to the named type, or returns null. It tries three class loaders, because the driver may be visible only
     * to the pool, only to the application, or only to the guard.
     */
    public static @Nullable Object unwrapped(Wrapper wrapper, String typeName) throws SQLException {
        for (ClassLoader loader : new ClassLoader[] {
            wrapper.getClass().getClassLoader(),
            Thread.currentThread().getContextClassLoader(),
            DriverInternals.class.getClassLoader()
        }) {
            try {
                Class<?> type = Class.forName(typeName, false, loader);
                if (wrapper.isWrapperFor(type)) {
                    return wrapper.unwrap(type);
                }
            } catch (ClassNotFoundException | SQLFeatureNotSupportedException notHere) {
                // The next loader may have it.
            }
        }
        return null;
    }
}
