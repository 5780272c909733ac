package io.mandate.election;

/**
 * Thrown if a candidate resigned or was closed before its work was done, or if a lock was closed while a thread waited
 * for it. Closing the store of the candidate or lock has the same effect.
 *
 * @apiNote For applications.
 */
public final class CandidateClosedException extends ElectionException {
    private static final long serialVersionUID = 1L;

    CandidateClosedException(String message, Throwable cause) {
        super(message, cause);
    }
}
