package io.mandate.election.internal;

/**
 * Signals that a run of a guarded job has lost its connection, or has lost a conflict with another transaction. The
 * cause may be chance or the job itself, so a job that catches up on missed runs gets a few further attempts, also
 * after the next slot is due.
 */
public final class SetbackException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SetbackException(String job, Exception failure) {
        super("job '" + job + "' lost its connection or a transaction conflict: " + failure, failure);
    }
}
