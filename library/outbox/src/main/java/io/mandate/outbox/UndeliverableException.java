package io.mandate.outbox;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a handler whose message no retry can deliver, as to an address that does not exist. The message is dead at
 * once.
 *
 * @apiNote For applications.
 */
public class UndeliverableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, whose message operators see. */
    public UndeliverableException(String message) {
        super(message);
    }

    /** Creates the exception with its cause. */
    public UndeliverableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
