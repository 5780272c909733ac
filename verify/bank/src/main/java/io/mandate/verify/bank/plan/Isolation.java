package io.mandate.verify.bank.plan;

/** The isolation level of all connections of the bank. */
public enum Isolation {
    REPEATABLE_READ,
    READ_COMMITTED,
    SERIALIZABLE,
    /** PostgreSQL takes it for {@link #READ_COMMITTED}. */
    READ_UNCOMMITTED
}
