package io.mandate.election.guard.jdbc;

import java.sql.Connection;

/**
 * The isolation level of a guarded transaction. The guard refuses stale writes at every level; the level affects only
 * what the work reads.
 *
 * @apiNote For applications.
 */
public enum JdbcIsolation {
    /** The level {@link Connection#TRANSACTION_READ_COMMITTED}. */
    READ_COMMITTED(Connection.TRANSACTION_READ_COMMITTED),
    /** The level {@link Connection#TRANSACTION_REPEATABLE_READ}. */
    REPEATABLE_READ(Connection.TRANSACTION_REPEATABLE_READ),
    /** The level {@link Connection#TRANSACTION_SERIALIZABLE}. */
    SERIALIZABLE(Connection.TRANSACTION_SERIALIZABLE);

    private final int level;

    JdbcIsolation(int level) {
        this.level = level;
    }

    int level() {
        return level;
    }
}
