package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import javax.sql.DataSource;

/**
 * Elections on a relational database: PostgreSQL, MySQL, MariaDB, H2, SQL Server, Oracle, CockroachDB.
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
 * <p>A store uses 4 connections at most, for one statement at a time, and gives them back as they were. Its threads are
 * its own, so it never uses the connection of a caller's transaction.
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
     * @param dataSource stays open when the store is closed
     */
    public static LeaseStore on(DataSource dataSource, JdbcOptions options) {
        return new EmulatedLeases(records(dataSource, options));
    }

    /**
     * A store with connections of its own, as {@link JdbcStoreProvider} opens it. On PostgreSQL it always hears
     * notifications, on one of these.
     *
     * @throws IllegalArgumentException if no driver accepts the URL
     */
    public static LeaseStore open(String url, JdbcOptions options) {
        return new JdbcStoreProvider().open(url, options);
    }

    static JdbcRecords records(DataSource dataSource, JdbcOptions options) {
        DataSource direct = options.notifications();
        return new JdbcRecords(Connections.of(dataSource), direct == null ? null : Connections.of(direct), options);
    }
}
