package io.mandate.store.jdbc;

/**
 * Declares whether a database failover can lose acknowledged commits. After such a loss, a later leader could get the
 * same fencing token as an earlier leader, unless the database numbers its failovers, as PostgreSQL does with its
 * timeline.
 *
 * @apiNote For applications.
 */
public enum Replication {
    /**
     * The replication mode is unknown. MySQL and MariaDB are refused if they may have asynchronous replicas. On other
     * databases that do not number their failovers, the store logs a warning.
     */
    UNDECLARED,

    /**
     * A failover loses no commits, because there is only one server, or because the standby has each commit before the
     * commit is acknowledged. Requests fail while the server's settings contradict this declaration.
     */
    SYNCHRONOUS,

    /** A failover can lose commits. All requests fail if the database does not number its failovers. */
    ASYNCHRONOUS;

    /** The line with which an application on Spring Boot declares {@link #SYNCHRONOUS}. Each demand for that has it. */
    public static final String DECLARATION = "mandate.store.jdbc.replication=synchronous";
}
