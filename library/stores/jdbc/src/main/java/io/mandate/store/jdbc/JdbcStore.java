package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Opens stores that keep elections in a relational database: PostgreSQL, MySQL, MariaDB, H2, SQL Server, Oracle,
 * CockroachDB or Spanner.
 *
 * <pre>{@code
 * LeaseStore store = JdbcStore.on(dataSource);
 * Election election = Election.on(store).name("billing").join();
 * }</pre>
 *
 * <p>The store keeps all records in one small table. The first request creates the table if the database user is
 * allowed to, and {@link Dialect} provides its definition for migrations. All processes must use the same table, so
 * qualify its name with a schema if connections can have different default schemas. Nothing else may write to the
 * table, and its rows must never be deleted.
 *
 * <p>An idle store uses one connection and a busy store up to four, not counting connections that hang. The store runs
 * on its own threads, so it never uses the connection of a caller's transaction.
 *
 * @apiNote For applications.
 */
public final class JdbcStore {
    private JdbcStore() {}

    /**
     * Opens a store with the {@linkplain JdbcOptions#DEFAULT default options}. See {@link #on(DataSource,
     * JdbcOptions)}.
     */
    public static LeaseStore on(DataSource dataSource) {
        return on(dataSource, JdbcOptions.DEFAULT);
    }

    /**
     * Opens a store on a data source, which should be a connection pool. The store connects at its first request, not
     * in this method.
     *
     * <p>An exhausted pool must not stop the store from renewing its lease. So if the pool is HikariCP, Tomcat JDBC or
     * DBCP 2, the store opens its own connections with the pool's settings. From any other data source the store
     * {@linkplain #borrowing borrows} connections, and logs a warning if that data source may be a pool.
     *
     * @param dataSource the data source, which stays open when the store is closed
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
     * Opens a store like {@link #on(DataSource, JdbcOptions)}, and turns on
     * {@linkplain JdbcOptions#notifications(DataSource) notifications} if they cannot affect the application. That is
     * the case on PostgreSQL if the store can open its own connections and they do not go through a pooler such as
     * PgBouncer.
     */
    public static LeaseStore listeningIfPossible(DataSource dataSource, JdbcOptions options) {
        Optional<Login> login = PoolLogins.of(dataSource);
        return login.isEmpty() || options.notifications() != null
                ? on(dataSource, options)
                : listening(dataSource, login.get(), JdbcRecords.Hears.BETWEEN_DIRECT_REQUESTS, options);
    }

    /**
     * Opens a store that makes its own connections to a JDBC URL. Credentials come from the URL, or from the
     * environment variables that {@link JdbcStoreProvider} describes. On PostgreSQL, this store listens for
     * notifications, unless the URL leads to a pooler such as PgBouncer.
     *
     * @throws IllegalArgumentException if no driver accepts the URL
     */
    public static LeaseStore open(String url, JdbcOptions options) {
        return open(url, new Properties(), options);
    }

    /**
     * Opens a store like {@link #open(String, JdbcOptions)}, with connection properties.
     *
     * @param properties the driver's properties, such as {@code user} and {@code password}, which take precedence over
     *     the environment variables
     */
    public static LeaseStore open(String url, Properties properties, JdbcOptions options) {
        return new JdbcStoreProvider().open(url, properties, options, System.getenv(), null);
    }

    /**
     * Opens a store like {@link #open(String, Properties, JdbcOptions)}, for an application that may have held its
     * elections through a connection pool until now.
     *
     * <p>The pool may select a schema that the URL does not. So if the table at the URL has no records, and the pool's
     * table in the same database has records, the store uses the pool's table. The store never switches tables if the
     * table's name includes a schema, or if only this URL names a schema.
     *
     * <p>If the user and the password are the same as the pool's, each new connection uses the pool's current
     * credentials, so they can be rotated.
     *
     * @param pool the pool, which the store uses only before it answers its first request, and which stays open when
     *     the store is closed
     */
    public static LeaseStore openInPlaceOf(DataSource pool, String url, Properties properties, JdbcOptions options) {
        return new JdbcStoreProvider()
                .open(url, properties, options, System.getenv(), new TableOfPool(pool, url, options.table()));
    }

    /**
     * Opens a store that borrows a connection from the data source for each request, and returns the connection with
     * its settings unchanged. Terms end if no connection is available for a whole TTL, so use this method with a pool
     * that nothing else uses.
     *
     * @param dataSource the data source, which stays open when the store is closed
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
