package io.mandate.election.internal;

/**
 * Signals that a run of an exactly-once job has lost its connection, or cannot reach one of several databases. The
 * failure may be transient, or the job itself may cause it every time. So a job that catches up on missed runs retries
 * the slot, even after the next slot is due, but only a few times.
 */
public final class SetbackException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SetbackException(String job, Exception failure) {
        super("job '" + job + "' has lost a connection to a database: " + failure, failure);
    }
}
