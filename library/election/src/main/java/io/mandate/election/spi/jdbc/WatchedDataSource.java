package io.mandate.election.spi.jdbc;

import javax.sql.DataSource;

/**
 * A proxy with which a framework shows the connections of a data source to guarded jobs. On all other threads, it
 * behaves as its target does.
 *
 * @since 0.1
 */
public interface WatchedDataSource extends DataSource {
    /** Returns the target of this proxy. */
    DataSource unwatched();

    /** Returns the target of a data source if it is such a proxy, and otherwise the data source itself. */
    static DataSource targetOf(DataSource dataSource) {
        return dataSource instanceof WatchedDataSource watched ? watched.unwatched() : dataSource;
    }
}
