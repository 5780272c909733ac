package io.mandate.spring.boot.internal.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.spring.boot.internal.properties.JobSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A second pool of the main data source's database, at an address without a pooler that shares sessions. It has the
 * settings of the main pool, and keeps no idle connections for long. Thread-safe.
 */
final class DirectPool implements AutoCloseable {
    private static final Duration IDLE_MAX = Duration.ofMinutes(1);

    /** What is lent in place of the main data source's connections. */
    final WatchedDataSource watched;

    private final HikariDataSource main;
    private final HikariDataSource pool = new HikariDataSource();
    private volatile boolean isProven;

    /** @throws IllegalArgumentException if the data source is no plain pool */
    DirectPool(WatchedDataSource ofApplication, JobSettings.Direct address) {
        try {
            main = ofApplication.unwatched().unwrap(HikariDataSource.class);
        } catch (SQLException undeclared) {
            throw new IllegalArgumentException(undeclared);
        }
        main.copyStateTo(pool);
        pool.setDataSource(null);
        pool.setDataSourceClassName(null);
        pool.setJdbcUrl(address.url());
        Optional.ofNullable(address.username()).ifPresent(pool::setUsername);
        Optional.ofNullable(address.password()).ifPresent(pool::setPassword);
        pool.setPoolName(Objects.requireNonNullElse(main.getPoolName(), "mandate") + "-direct");
        pool.setMinimumIdle(0);
        pool.setIdleTimeout(IDLE_MAX.toMillis());
        watched = JdbcJob.watch(pool);
    }

    Connection connect() throws SQLException {
        prove();
        return pool.getConnection();
    }

    /**
     * Proves once that both addresses lead to the same data, by a lock that one connection takes and the other sees.
     *
     * @throws SQLFeatureNotSupportedException if they do not
     */
    void prove() throws SQLException {
        if (isProven) {
            return;
        }
        try (Connection pooled = main.getConnection();
                Connection direct = pool.getConnection()) {
            // A pooler keeps the session only within a transaction.
            pooled.setAutoCommit(false);
            try {
                if (!seesLockOf(pooled, direct) || !placeOf(pooled).equals(placeOf(direct))) {
                    throw new SQLFeatureNotSupportedException(JobSettings.DIRECT_URL + " leads to another server,"
                            + " database or schema than the data source does: name the direct address of the same one");
                }
            } finally {
                pooled.rollback();
            }
        }
        isProven = true;
    }

    private static boolean seesLockOf(Connection holder, Connection other) throws SQLException {
        String product = holder.getMetaData().getDatabaseProductName();
        if (!product.equals(other.getMetaData().getDatabaseProductName())) {
            return false;
        }
        long key = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        if (product.equals("PostgreSQL")) {
            String lock = "SELECT pg_try_advisory_xact_lock(" + key + ")";
            return isTrue(holder, lock) && !isTrue(other, lock);
        }
        String name = "'mandate " + key + "'";
        boolean isSeen = isTrue(holder, "SELECT GET_LOCK(" + name + ", 0)")
                && !isTrue(other, "SELECT IS_FREE_LOCK(" + name + ")");
        return isTrue(holder, "SELECT RELEASE_LOCK(" + name + ")") && isSeen;
    }

    private static List<String> placeOf(Connection connection) throws SQLException {
        return List.of(String.valueOf(connection.getCatalog()), String.valueOf(connection.getSchema()));
    }

    private static boolean isTrue(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() && row.getBoolean(1);
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
