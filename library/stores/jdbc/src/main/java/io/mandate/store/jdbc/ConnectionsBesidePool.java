package io.mandate.store.jdbc;

import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the store dedicated connections, opened with the settings of the application's pool but outside it, so that an
 * exhausted pool cannot block lease renewals. If the server refuses the extra connections, it borrows from the pool
 * instead. Thread-safe.
 *
 * <p>Both kinds count against the server's connection limit. So while the pool needs to grow, the store keeps only the
 * one connection that its lease needs.
 */
final class ConnectionsBesidePool implements Connections {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionsBesidePool.class);

    /** Data sources of drivers and of Spring that open a connection for each caller. */
    private static final Pattern UNPOOLED = Pattern.compile(".*\\.(PGSimple|Jdbc|MariaDb|Mysql|SQLServer|Oracle"
            + "|DriverManager|SimpleDriver)DataSource|.*\\$EmbeddedDataSourceProxy");

    private static final long LOGIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** How long the store economises on connections after a shortage. It exceeds HikariCP's retry pause. */
    private static final long SCARCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final DataSource source;
    private final DriverConnections own;
    private final Connections pool;
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile long nextLoginNanos = System.nanoTime();
    private volatile long scarceUntilNanos = System.nanoTime();

    private ConnectionsBesidePool(Login login, DataSource pool) {
        this.source = pool;
        this.own = new DriverConnections(login);
        this.pool = Connections.of(pool);
    }

    /** Returns dedicated connections if the kind of pool is supported, and otherwise the data source's connections. */
    static Connections ifPossible(DataSource dataSource) {
        return PoolLogins.of(dataSource)
                .<Connections>map(login -> new ConnectionsBesidePool(login, dataSource))
                .orElseGet(() -> Connections.of(dataSource));
    }

    static void warnIfImpossible(DataSource dataSource) {
        String type = WatchedDataSource.targetOf(dataSource).getClass().getName();
        if (PoolLogins.of(dataSource).isEmpty() && !UNPOOLED.matcher(type).matches()) {
            warn("the store cannot log in as " + type + " does");
        }
    }

    private static void warn(String cause) {
        LOG.warn(
                "store-shares-pool cause=\"{}\" consequence=\"terms end if the application uses all connections for a"
                        + " TTL\" remedy=\"name the present table with its schema, and open the store by its URL"
                        + " (Spring Boot: mandate.store.jdbc.table, mandate.store.url) or on a pool of its own with"
                        + " JdbcStore.borrowing\"",
                LogText.escaped(cause));
    }

    @Override
    public Connection take() throws SQLException {
        return take(1);
    }

    @Override
    public Connection take(int testSeconds) throws SQLException {
        if (nextLoginNanos - System.nanoTime() > 0) {
            Connection idle = own.takeIdle(testSeconds);
            return idle == null ? pool.take() : idle;
        }
        try {
            return own.take(testSeconds);
        } catch (SQLException refused) {
            if (SqlFailures.isUnreachable(refused)) {
                throw refused;
            }
            scarceUntilNanos = System.nanoTime() + SCARCE_NANOS;
            Connection borrowed = pool.take();
            nextLoginNanos = System.nanoTime() + LOGIN_PAUSE_NANOS;
            // Do not warn after an outage. The pool then succeeded only because it waited for the outage to end, and
            // the next dedicated login will succeed too.
            if (!SqlFailures.isOutage(refused) && !warned.getAndSet(true)) {
                warn("a login beside the pool has failed: " + refused.getMessage());
            }
            return borrowed;
        }
    }

    @Override
    public void giveBack(Connection connection) throws SQLException {
        (own.isOwn(connection) ? own : pool).giveBack(connection);
        if (PoolLogins.needsLogin(source)) {
            scarceUntilNanos = System.nanoTime() + SCARCE_NANOS;
        }
        if (areScarce()) {
            own.closeSpares();
        }
    }

    @Override
    public boolean areScarce() {
        return scarceUntilNanos - System.nanoTime() > 0;
    }

    @Override
    public boolean isOwn(Connection connection) {
        return own.isOwn(connection);
    }

    @Override
    public void discard(Connection connection) throws SQLException {
        (own.isOwn(connection) ? own : pool).discard(connection);
    }

    @Override
    public void close() {
        own.close();
    }
}
