package io.mandate.election.guard.http;

import io.mandate.election.guard.GuardException;

/**
 * Thrown if a server lacks behaviour that the guard relies on, so that stale writes would not be refused. The message
 * says what the server did, and what the remedy is.
 *
 * @apiNote For applications.
 */
public final class UnsafeServerException extends GuardException {
    private static final long serialVersionUID = 1L;

    UnsafeServerException(String message) {
        super(message, null);
    }
}
