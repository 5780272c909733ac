package io.mandate.election.internal;

/**
 * Signals that a run of an exactly-once job could not begin a transaction, so that no later slot could commit either. A
 * job that catches up on missed runs keeps the slot due until its database is available again.
 */
public final class DatabaseOutageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DatabaseOutageException(String job, Exception failure) {
        super("job '" + job + "' could not use its database: " + failure, failure);
    }
}
