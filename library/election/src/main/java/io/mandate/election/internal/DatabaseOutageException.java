package io.mandate.election.internal;

/** A guarded job has failed for lack of its database, and not by a fault of its own. So its retries do not lapse. */
public final class DatabaseOutageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DatabaseOutageException(String job, Exception failure) {
        super("job '" + job + "' could not use its database: " + failure, failure);
    }
}
