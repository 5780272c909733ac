package io.mandate.store.jdbc;

/**
 * Whether a failover of the database may lose commits that it had acknowledged. Then a later leader could get the
 * fencing token of an earlier one, unless the database numbers its failovers: PostgreSQL does, by its timeline.
 */
public enum Replication {
    /** Not known. If the database does not number its failovers, a warning is logged. */
    UNDECLARED,

    /**
     * It loses none: there is one server, or the next primary has a commit before it is acknowledged. Requests fail
     * while the server's settings say otherwise.
     */
    SYNCHRONOUS,

    /** It may lose some. If the database does not number its failovers, all requests fail. */
    ASYNCHRONOUS
}
