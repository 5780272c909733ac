package io.mandate.verify.bank.plan;

/** Who runs a transaction, and how it is fenced. */
public enum Entry {
    /** {@code JdbcGuard.update} or {@code once} runs the transaction. */
    GUARD,
    /** The caller runs the transaction, and calls {@code JdbcGuard.enter}. */
    ENTER,
    /** The caller runs the transaction, and calls the SQL functions. */
    FUNCTIONS,
    /** A {@code SessionGuard} fences the session, and the driver begins and commits the transaction. */
    DRIVER_COMMIT,
    /** A {@code SessionGuard} fences the session, and SQL begins and commits a transaction that the pool cannot see. */
    SQL_COMMIT,
    /** As {@link #DRIVER_COMMIT}, but writes that fail are tried again on the same connection. */
    DRIVER_RETRY,
    /** As {@link #SQL_COMMIT}, but writes that fail are tried again on the same connection. */
    SQL_RETRY
}
