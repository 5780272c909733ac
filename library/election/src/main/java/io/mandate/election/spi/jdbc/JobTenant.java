package io.mandate.election.spi.jdbc;

import java.sql.Connection;

/**
 * The tenant that a job's thread has chosen at some time. Two objects are equal if they lead to the same data.
 *
 * @apiNote For integrations.
 */
@FunctionalInterface
public interface JobTenant {
    /** What a transaction does. */
    @FunctionalInterface
    interface Work {
        void run(Connection connection) throws Exception;
    }

    /** Runs work with the connection of a new transaction of this tenant, whichever one the thread has chosen since. */
    void inNew(Work work) throws Exception;
}
