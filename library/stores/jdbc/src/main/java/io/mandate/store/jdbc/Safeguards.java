package io.mandate.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The database-specific checks and session settings that surround each request of the JDBC store. They protect against
 * stale reads and lost writes, for example by rejecting a standby. Some settings that can lose commits only cause a
 * warning. Thread-safe.
 */
interface Safeguards {
    /**
     * Prepares a connection for one request.
     *
     * @throws UnsuitableServerException if reads could be stale there, or writes be lost
     */
    Session begin(Connection connection) throws SQLException;

    /** A connection during one request. */
    interface Session extends AutoCloseable {
        /** One in which nothing was set, and nothing is left to check. */
        Session PLAIN = () -> false;

        /** Whether a commit is only safe from a failover once a replica has it, which may be after others read it. */
        boolean waitsForReplica() throws SQLException;

        /** Fails if the write that has just been acknowledged may be lost all the same. */
        default void confirmWrite() throws SQLException {}

        /** Leaves the connection as it was. */
        @Override
        default void close() throws SQLException {}
    }
}
