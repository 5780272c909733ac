package io.mandate.spring.boot;

/**
 * Thrown when a {@link WithLock} method cannot acquire its lock within the timeout, because another call holds the lock
 * or the store does not answer. It is thrown without waiting if the lock has moved to a store that this instance does
 * not know. The method has not run.
 *
 * @apiNote For applications.
 */
public final class LockNotAcquiredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public LockNotAcquiredException(String message, Throwable cause) {
        super(message, cause);
    }
}
