package io.mandate.election.internal.jdbc.pools;

import static io.mandate.election.internal.jdbc.sql.DriverInternals.get;
import static io.mandate.election.internal.jdbc.sql.DriverInternals.unwrapped;
import static io.mandate.election.internal.jdbc.sql.DriverInternals.warnOnce;

import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.spi.jdbc.DriverLogins;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.slf4j.Logger;

/** Keeps a pool from lending a connection whose session has ended, or must end. */
public final class PoolEviction {
    private static final Logger LOG = GuardLog.of("PoolEviction");

    private PoolEviction() {}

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
                var _ = get(get(borrowed, "getHandler"), "setFlushOnly");
            } else if (borrowed instanceof PooledConnection) {
                Class<?> ofTomcat = Class.forName(
                        DriverLogins.TOMCAT_CONNECTION,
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
            Object hikari = unwrapped(pool, DriverLogins.HIKARI);
            if (hikari != null) {
                var _ = get(get(hikari, "getHikariPoolMXBean"), "softEvictConnections");
            }
        } catch (ReflectiveOperationException otherVersion) {
            warnOnce("pool-eviction", otherVersion);
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
        }
    }

    private static void logFailure(Exception failure) {
        LOG.debug("pool-call-failed cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
    }
}
