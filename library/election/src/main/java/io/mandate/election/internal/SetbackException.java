package io.mandate.election.internal;

/**
 * Signals that a run of a guarded job has lost a connection or a conflict. That may be chance or the job's own doing,
 * so a job that catches up on missed runs gets a few further attempts, also after the next slot is due.
 */
public final class SetbackException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SetbackException(String job, Exception failure) {
        super("job '" + job + "' has lost a connection or a conflict: " + failure, failure);
    }
}
