package io.mandate.election.job;

/**
 * Thrown by the work of {@link Pieces#atMostOnce} to say that it has had no effect, for example because the mail server
 * has refused the connection. The piece has then failed as in {@link Pieces#once}, and a retry runs it again. Never
 * throw it if the effect may have happened, as after a timeout.
 *
 * @apiNote For applications with jobs.
 */
public final class NothingSentException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message. */
    public NothingSentException(String message) {
        super(message);
    }

    /** Creates an exception for the failure that proves that nothing was sent. */
    public NothingSentException(Throwable cause) {
        super(cause);
    }
}
