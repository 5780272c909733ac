package io.mandate.election;

/**
 * Thrown if the work of a leader failed within its term. The cause is the exception of the work. The election has been
 * released.
 *
 * @apiNote For applications.
 */
public final class WorkFailedException extends ElectionException {
    private static final long serialVersionUID = 1L;

    WorkFailedException(String election, Throwable cause) {
        super("the work of election " + election + " failed: " + cause, cause);
    }
}
