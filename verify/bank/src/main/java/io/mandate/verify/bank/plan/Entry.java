package io.mandate.verify.bank.plan;

/** How a transaction passes its fences. */
public enum Entry {
    /** {@code JdbcGuard.update} or {@code once} runs the transaction. */
    GUARD,
    /** The caller runs the transaction, and calls {@code JdbcGuard.enter}. */
    ENTER,
    /** The caller runs the transaction, and calls the SQL functions. */
    FUNCTIONS
}
