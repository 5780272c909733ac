package io.mandate.election.spi.jdbc;

import javax.sql.DataSource;

/**
 * A data source proxy that an integration installs so that jobs with a guard can check the connections that they open.
 * On threads that do not work for such a job, it behaves as its target does.
 *
 * @apiNote For applications.
 */
public interface WatchedDataSource extends DataSource {
    /** Returns the target of this proxy. */
    DataSource unwatched();

    /** Returns the target of a data source if it is such a proxy, and otherwise the data source itself. */
    static DataSource targetOf(DataSource dataSource) {
        return dataSource instanceof WatchedDataSource watched ? watched.unwatched() : dataSource;
    }
}
