package io.mandate.election.store;

/**
 * Signals that a request to the store failed, usually because the store could not be reached or did not answer in time.
 * The operation may or may not have taken effect. The message names the store and a remedy.
 *
 * @apiNote For applications.
 */
public sealed class StoreException extends RuntimeException permits RefusedRequestException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message should name the store and a remedy. */
    public StoreException(String message) {
        super(message);
    }

    /** Creates an exception with a cause. The message should name the store and a remedy. */
    public StoreException(String message, Throwable cause) {
        super(message, cause);
    }
}
