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

    /** The checks and temporary settings that apply to a connection during one request. */
    interface Session extends AutoCloseable {
        /** A session that has changed no settings, and needs no further checks. */
        Session PLAIN = () -> false;

        /**
         * Whether commits on this server wait for a replica. Other sessions may then read a commit before it is safe
         * from a failover, so a read needs a barrier (see {@link CheckedTable}).
         */
        boolean waitsForReplica() throws SQLException;

        /** Fails if the write that has just been acknowledged may be lost all the same. */
        default void confirmWrite() throws SQLException {}

        /** Restores the connection's settings that this session has changed. */
        @Override
        default void close() throws SQLException {}
    }
}
