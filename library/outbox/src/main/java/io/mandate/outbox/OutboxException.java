package io.mandate.outbox;

import io.mandate.election.internal.jdbc.sql.SqlFailures;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the outbox cannot use its table, or if an attempt may not complete its message.
 *
 * @apiNote For applications.
 */
public final class OutboxException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public OutboxException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    static OutboxException of(String what, Exception cause) {
        return new OutboxException(what + ": " + SqlFailures.summary(cause), cause);
    }
}
