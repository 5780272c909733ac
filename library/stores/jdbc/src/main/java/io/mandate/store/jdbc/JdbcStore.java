package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Elections on a relational database: PostgreSQL, MySQL, MariaDB, H2, SQL Server, Oracle, CockroachDB, Spanner.
 *
 * <pre>{@code
 * LeaseStore store = JdbcStore.on(dataSource);
 * Election election = Election.on(store).name("billing").join();
 * }</pre>
 *
 * <p>Everything is in one small table, which the first request creates if the user may do so; {@link Dialect} has its
 * definition for migrations. All processes must use the same table: write its schema too if connections of the data
 * source do not always have the same one. Nobody else may write to it, and its rows must not be deleted.
 *
 * <p>An idle store uses one connection, and a busy one up to 4, not counting those that hang. Its threads are its own,
 * so it never uses the connection of a caller's transaction.
 */
public final class JdbcStore {
    private JdbcStore() {}

    /** As {@link #on(DataSource, JdbcOptions)}, with the {@linkplain JdbcOptions#DEFAULT defaults}. */
    public static LeaseStore on(DataSource dataSource) {
        return on(dataSource, JdbcOptions.DEFAULT);
    }

    /**
     * A store on a data source, which should be a pool. Does not connect: the first request does.
     *
     * <p>An application that uses all its connections must not keep the store from renewing its lease. So if the pool
     * is HikariCP, Tomcat's or DBCP 2, the store logs in as the pool does and keeps those connections for itself. From
     * any other data source it {@linkplain #borrowing borrows}, and logs a warning if that may be a pool.
     *
     * @param dataSource stays open when the store is closed
     */
    public static LeaseStore on(DataSource dataSource, JdbcOptions options) {
        ConnectionsBesidePool.warnIfImpossible(dataSource);
        Optional<Login> login = PoolLogins.of(dataSource);
        return login.isPresent() && dataSource.equals(options.notifications())
                ? listening(dataSource, login.get(), JdbcRecords.Hears.BETWEEN_REQUESTS, options)
                : new EmulatedLeases(records(dataSource, options, ConnectionsBesidePool::ifPossible));
    }

    private static LeaseStore listening(DataSource pool, Login login, JdbcRecords.Hears hears, JdbcOptions options) {
        return new EmulatedLeases(new JdbcRecords(
                ConnectionsBesidePool.ifPossible(pool), new DriverConnections(login), hears, options, null));
    }

    /**
     * As {@link #on(DataSource, JdbcOptions)}, and with {@linkplain JdbcOptions#notifications(DataSource)
     * notifications} where they cannot disturb the application: on PostgreSQL, if the store can log in beside the pool,
     * and no pooler such as PgBouncer is in between.
     */
    public static LeaseStore listeningIfPossible(DataSource dataSource, JdbcOptions options) {
        Optional<Login> login = PoolLogins.of(dataSource);
        return login.isEmpty() || options.notifications() != null
                ? on(dataSource, options)
                : listening(dataSource, login.get(), JdbcRecords.Hears.BETWEEN_DIRECT_REQUESTS, options);
    }

    /**
     * A store with connections of its own, as {@link JdbcStoreProvider} opens it. On PostgreSQL it always hears
     * notifications, on one of these.
     *
     * @throws IllegalArgumentException if no driver accepts the URL
     */
    public static LeaseStore open(String url, JdbcOptions options) {
        return open(url, new Properties(), options);
    }

    /**
     * As {@link #open(String, JdbcOptions)}.
     *
     * @param properties for the driver, such as {@code user} and {@code password}; they go before the environment
     */
    public static LeaseStore open(String url, Properties properties, JdbcOptions options) {
        return new JdbcStoreProvider().open(url, properties, options, System.getenv(), null);
    }

    /**
     * As {@link #open(String, Properties, JdbcOptions)}, for an application whose elections may have been on its pool
     * until now. The pool may choose a schema that the URL does not. So if the URL's table has no records, and the
     * pool's table in the same database has, the store uses that one. A table that is named with its schema is always
     * used, and so is a schema that only this URL names.
     *
     * <p>If the user and the password are those of the pool, each login has the ones that the pool has then.
     *
     * @param pool is asked for a connection before the first answer at most, and stays open when the store is closed
     * @since 0.1
     */
    public static LeaseStore openInPlaceOf(DataSource pool, String url, Properties properties, JdbcOptions options) {
        return new JdbcStoreProvider()
                .open(url, properties, options, System.getenv(), new TableOfPool(pool, url, options.table()));
    }

    /**
     * A store that has no connections of its own. It takes one from the data source for each request, and gives it back
     * as it was. Its terms end if the data source has none to spare for a TTL, so this suits a pool that nobody else
     * uses.
     *
     * @param dataSource stays open when the store is closed
     */
    public static LeaseStore borrowing(DataSource dataSource, JdbcOptions options) {
        return new EmulatedLeases(records(dataSource, options));
    }

    static JdbcRecords records(DataSource dataSource, JdbcOptions options) {
        return records(dataSource, options, Connections::of);
    }

    private static JdbcRecords records(
            DataSource dataSource, JdbcOptions options, Function<DataSource, Connections> connections) {
        DataSource direct = options.notifications();
        return new JdbcRecords(
                connections.apply(dataSource), direct == null ? null : connections.apply(direct), options);
    }
}
