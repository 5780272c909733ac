package io.mandate.election.internal.jdbc.sql;

import static io.mandate.election.internal.jdbc.sql.DriverInternals.get;
import static io.mandate.election.internal.jdbc.sql.DriverInternals.unwrapped;
import static io.mandate.election.internal.jdbc.sql.DriverInternals.warnOnce;

import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Does by reflection what JDBC cannot ask of a pool: to drop a connection, and to log in beside the pool. */
public final class PoolInternals {
    private static final Logger LOG = GuardLog.of("PoolInternals");
    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";

    /** How long a login beside the pool may wait for a session, which a pooler may not have. */
    private static final int SPARE_SECONDS_MAX = 2;

    private PoolInternals() {}

    /** Aborts a session, and keeps its pool from lending it again. Never throws. */
    public static void discard(Connection borrowed, Connection physical, DataSource source) {
        try {
            evictAtClose(borrowed);
            physical.abort(Runnable::run);
            // Close it too, because H2 ignores the abort.
            physical.close();
            try (Statement failing = borrowed.createStatement()) {
                failing.execute("SELECT 1");
            }
        } catch (SQLException expected) {
            // HikariCP evicts a connection by itself only if it sees an SQLState of class 08, which H2 does not use.
            if (!String.valueOf(expected.getSQLState()).startsWith("08") || borrowed == physical) {
                renewConnections(source);
            }
        } catch (RuntimeException failure) {
            logFailure(failure);
        }
    }

    /**
     * Has Agroal or Tomcat's pool drop a connection when it is closed. By default they lend a connection again although
     * its session has ended, which other pools notice. Never throws.
     */
    public static void evictAtClose(Connection borrowed) {
        try {
            if (borrowed.getClass().getName().equals("io.agroal.pool.wrapper.ConnectionWrapper")) {
                Object unused = get(get(borrowed, "getHandler"), "setFlushOnly");
            } else if (borrowed instanceof PooledConnection) {
                Class<?> ofTomcat = Class.forName(
                        "org.apache.tomcat.jdbc.pool.PooledConnection",
                        false,
                        borrowed.getClass().getClassLoader());
                ofTomcat.getMethod("setDiscarded", boolean.class).invoke(borrowed.unwrap(ofTomcat), true);
            }
        } catch (ReflectiveOperationException | SQLException | RuntimeException otherPool) {
            logFailure(otherPool);
        }
    }

    /** Has HikariCP replace its connections as they become idle. Does nothing to other pools. */
    private static void renewConnections(DataSource pool) {
        try {
            Object hikari = unwrapped(pool, HIKARI);
            if (hikari != null) {
                Object unused = get(get(hikari, "getHikariPoolMXBean"), "softEvictConnections");
            }
        } catch (ReflectiveOperationException otherVersion) {
            warnOnce("pool-eviction", otherVersion);
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
        }
    }

    /**
     * Logs in as HikariCP does, if that pool has no idle connection and cannot grow. Returns null otherwise, for
     * another pool, and if the login fails.
     *
     * @param model a connection of the pool, whose role the new connection takes on PostgreSQL
     */
    public static @Nullable Connection besideExhausted(DataSource source, Connection model) {
        try {
            Object hikari = unwrapped(source, HIKARI);
            Object pool = hikari == null ? null : get(hikari, "getHikariPoolMXBean");
            if (hikari == null
                    || pool == null
                    || (Integer) get(pool, "getActiveConnections") < (Integer) get(hikari, "getMaximumPoolSize")) {
                return null;
            }
            DataSource driver = (DataSource)
                    pool.getClass().getMethod("getUnwrappedDataSource").invoke(pool);
            return like(
                    model,
                    get(hikari, "getUsername") instanceof String user
                            ? driver.getConnection(user, (String) get(hikari, "getPassword"))
                            : driver.getConnection());
        } catch (ReflectiveOperationException | SQLException | RuntimeException failure) {
            logFailure(failure);
            return null;
        }
    }

    private static Connection like(Connection model, Connection spare) throws SQLException {
        try {
            if (!spare.isValid(SPARE_SECONDS_MAX)) {
                throw new SQLException("the login beside the pool has got no session");
            }
            if (Dialect.of(spare) == Dialect.POSTGRESQL) {
                String role = Sql.of("SELECT current_setting('role')")
                        .rows(model, Sql.UNTIMED, row -> row.getString(1))
                        .get(0);
                var unused = Sql.of("SELECT set_config('role', ?, false)", role).rows(spare, Sql.UNTIMED, row -> true);
            }
            return spare;
        } catch (SQLException | RuntimeException failure) {
            spare.close();
            throw failure;
        }
    }

    private static void logFailure(Exception failure) {
        LOG.debug("pool-call-failed cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
    }
}
