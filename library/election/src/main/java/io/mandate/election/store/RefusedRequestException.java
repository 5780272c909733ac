package io.mandate.election.store;

/**
 * Signals that an operator's request to a job does not suit the state of the job or of its instances, and has changed
 * nothing. The message says what to do.
 *
 * @apiNote For applications.
 */
public final class RefusedRequestException extends StoreException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message should name the job and a remedy. */
    public RefusedRequestException(String message) {
        super(message);
    }
}
