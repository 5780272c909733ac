package io.mandate.election.internal;

/**
 * Signals that a run of a guarded job failed because its database was unavailable, and not because of its own code. The
 * retries of a failed run normally stop when the next slot is due. After this exception they continue up to the job's
 * limit of retries, if it catches up on missed runs.
 */
public final class DatabaseOutageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DatabaseOutageException(String job, Exception failure) {
        super("job '" + job + "' could not use its database: " + failure, failure);
    }
}
