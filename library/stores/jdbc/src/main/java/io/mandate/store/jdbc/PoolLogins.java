package io.mandate.store.jdbc;

import static io.mandate.election.spi.jdbc.DriverLogins.DBCP;
import static io.mandate.election.spi.jdbc.DriverLogins.HIKARI;
import static io.mandate.election.spi.jdbc.DriverLogins.TOMCAT;

import io.mandate.election.spi.jdbc.DriverLogins;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections with the URL, credentials and settings of a HikariCP, Tomcat or DBCP pool, but outside that pool.
 * It uses reflection, because this module depends on no pool. The settings are read for each new connection, so a
 * rotated password is picked up.
 */
final class PoolLogins {
    private static final long START_POLL_MILLIS = 10;

    private interface Reflective {
        Connection open(DataSource pool) throws SQLException, ReflectiveOperationException;
    }

    private PoolLogins() {}

    /**
     * Returns a login with the pool's settings, or empty if the data source is not a supported pool. It is also empty
     * for a wrapper, and for a subclass with its own {@code getConnection}: either may choose another server or schema,
     * where the store would find another table and another leader.
     */
    static Optional<Login> of(DataSource dataSource) {
        DataSource pool = WatchedDataSource.targetOf(dataSource);
        return switch (kindOf(pool)) {
            case HIKARI -> login(pool, PoolLogins::hikari);
            case TOMCAT -> login(pool, PoolLogins::tomcat);
            case DBCP -> login(pool, PoolLogins::dbcp);
            default -> Optional.empty();
        };
    }

    private static String kindOf(DataSource pool) {
        Method getConnection = method(pool, "getConnection");
        return getConnection == null ? "" : getConnection.getDeclaringClass().getName();
    }

    /**
     * Whether the pool needs a new connection: all of its connections are in use, and it may grow. HikariCP makes a
     * caller wait until a login succeeds, so for HikariCP the result is true only while a caller waits. The other pools
     * fail the caller if the login is refused, so for them it is true even before a caller asks.
     */
    static boolean needsLogin(DataSource dataSource) {
        DataSource pool = WatchedDataSource.targetOf(dataSource);
        try {
            return switch (kindOf(pool)) {
                case HIKARI -> {
                    Object running = get(pool, "getHikariPoolMXBean");
                    yield running != null
                            && number(running, "getThreadsAwaitingConnection") > 0
                            && number(running, "getIdleConnections") == 0
                            && number(running, "getTotalConnections") < number(pool, "getMaximumPoolSize");
                }
                // Check the size first, because Tomcat's other getters would restart a closed pool.
                case TOMCAT -> number(pool, "getPoolSize") > 0 && needsLogin(pool, "getMaxActive");
                case DBCP -> needsLogin(pool, "getMaxTotal");
                default -> false;
            };
        } catch (ReflectiveOperationException inAnotherVersion) {
            return false;
        }
    }

    private static boolean needsLogin(DataSource pool, String maximum) throws ReflectiveOperationException {
        int active = number(pool, "getNumActive");
        return active > 0 && active != number(pool, maximum) && number(pool, "getNumIdle") == 0;
    }

    private static int number(Object of, String name) throws ReflectiveOperationException {
        return (Integer) require(of, name);
    }

    private static Optional<Login> login(DataSource pool, Reflective reflective) {
        return Optional.of(() -> {
            try {
                return reflective.open(pool);
            } catch (ReflectiveOperationException | RuntimeException failure) {
                Throwable cause = failure instanceof InvocationTargetException thrown ? thrown.getCause() : failure;
                throw cause instanceof SQLException refused
                        ? refused
                        : new SQLException(
                                "cannot copy the login of " + pool.getClass().getName() + ": " + cause, cause);
            }
        });
    }

    private static Connection hikari(DataSource pool) throws SQLException, ReflectiveOperationException {
        if (Boolean.TRUE.equals(get(pool, "isClosed"))) {
            // The pool is closed, so this call throws the pool's own exception.
            pool.getConnection().close();
        } else if (get(pool, "getHikariPoolMXBean") == null) {
            startHikari(pool);
        }
        DataSource driver = (DataSource) require(require(pool, "getHikariPoolMXBean"), "getUnwrappedDataSource");
        Object credentials = credentialsOf(pool);
        String user = (String) get(credentials, "getUsername");
        return prepared(
                get(pool, "getCatalog"),
                get(pool, "getSchema"),
                Collections.singleton(get(pool, "getConnectionInitSql")),
                user == null
                        ? driver.getConnection()
                        : driver.getConnection(user, (String) get(credentials, "getPassword")));
    }

    /** Returns an object with {@code getUsername} and {@code getPassword}. */
    private static Object credentialsOf(DataSource pool) throws ReflectiveOperationException {
        if (!kindOf(pool).equals(HIKARI)) {
            return kindOf(pool).equals(TOMCAT) ? require(pool, "getPoolProperties") : pool;
        }
        Object provider = method(pool, "getCredentialsProvider") == null ? null : get(pool, "getCredentialsProvider");
        if (provider != null) {
            return require(provider, "getCredentials");
        }
        return overrides(pool, "getCredentials") ? require(pool, "getCredentials") : pool;
    }

    /** Returns a pool's current user and password as driver properties, or an empty map if they cannot be read. */
    static Map<String, String> credentials(DataSource pool) {
        Map<String, String> found = new HashMap<>();
        try {
            Object credentials = credentialsOf(WatchedDataSource.targetOf(pool));
            if (get(credentials, "getUsername") instanceof String user) {
                found.put("user", user);
            }
            if (get(credentials, "getPassword") instanceof String password) {
                found.put("password", password);
            }
            return found;
        } catch (ReflectiveOperationException | RuntimeException unknown) {
            return Map.of();
        }
    }

    /**
     * Starts the pool by requesting a connection, which is the only way to do so. It stops waiting for that request
     * once the pool runs, because the application may have taken all connections meanwhile.
     */
    private static void startHikari(DataSource pool) throws SQLException, ReflectiveOperationException {
        FutureTask<Boolean> request = new FutureTask<>(() -> {
            pool.getConnection().close();
            return true;
        });
        Daemons.start(request, "mandate-jdbc-login");
        while (get(pool, "getHikariPoolMXBean") == null) {
            try {
                request.get(START_POLL_MILLIS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException starting) {
                // Keep waiting, unless the loop's condition finds that the pool has started.
            } catch (ExecutionException refused) {
                throw new InvocationTargetException(refused.getCause());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new SQLException("interrupted while the pool started", interrupted);
            }
        }
    }

    private static Connection tomcat(DataSource pool) throws SQLException, ReflectiveOperationException {
        return prepared(
                get(pool, "getDefaultCatalog"),
                null,
                Collections.singleton(get(pool, "getInitSQL")),
                DriverLogins.tomcat(pool));
    }

    private static Connection dbcp(DataSource pool) throws SQLException, ReflectiveOperationException {
        return prepared(
                get(pool, "getDefaultCatalog"),
                get(pool, "getDefaultSchema"),
                (Collection<?>) require(pool, "getConnectionInitSqls"),
                DriverLogins.dbcp(pool));
    }

    private static Connection prepared(
            @Nullable Object catalog, @Nullable Object schema, Collection<?> initSql, Connection connection)
            throws SQLException {
        try {
            connection.setAutoCommit(true);
            if (catalog != null) {
                connection.setCatalog(catalog.toString());
            }
            if (schema != null) {
                connection.setSchema(schema.toString());
            }
            for (Object sql : initSql) {
                if (sql != null) {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute(sql.toString());
                    }
                }
            }
            return connection;
        } catch (SQLException | RuntimeException failure) {
            DriverConnections.closeQuietly(connection);
            throw failure;
        }
    }

    private static boolean overrides(DataSource pool, String name) {
        Method method = method(pool, name);
        return method != null && !method.getDeclaringClass().getName().startsWith("com.zaxxer.hikari.");
    }

    private static @Nullable Method method(Object of, String name) {
        try {
            return of.getClass().getMethod(name);
        } catch (NoSuchMethodException inAnotherVersion) {
            return null;
        }
    }

    /**
     * Calls a method without arguments. It is made accessible first, because it may belong to a non-public subclass.
     */
    private static @Nullable Object get(Object of, String name) throws ReflectiveOperationException {
        Method method = of.getClass().getMethod(name);
        method.trySetAccessible();
        return method.invoke(of);
    }

    private static Object require(Object of, String name) throws ReflectiveOperationException {
        return Objects.requireNonNull(get(of, name), name);
    }
}
