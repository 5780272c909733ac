package io.mandate.election.internal;

/**
 * Signals that a run of an exactly-once job has failed for a cause outside its work that usually passes: another
 * database takes no connections, or another transaction is in its way. A job that catches up on missed runs keeps the
 * slot due, but only until the slot is a day old, because later slots may not need what this one lacks.
 */
public final class HoldUpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param what the cause in a few words, such as "could not use another database" */
    public HoldUpException(String job, String what, Exception failure) {
        super("job '" + job + "' " + what + ": " + failure, failure);
    }
}
