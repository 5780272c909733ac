package io.mandate.election.spi.jdbc;

import io.mandate.election.guard.GuardedAction;
import java.sql.Connection;

/**
 * The tenant that a job's thread has chosen at some time. Two objects are equal if they lead to the same data.
 *
 * @apiNote For integrations.
 */
@FunctionalInterface
public interface JobTenant {
    /** Runs work with the connection of a new transaction of this tenant, whichever one the thread has chosen since. */
    void inNew(GuardedAction<Connection> work) throws Exception;
}
