package io.mandate.election.guard.http;

import io.mandate.election.guard.GuardException;

/**
 * The server does not do what the guard relies on, so that writes through it would not be fenced. The message says what
 * the server did, and what would help.
 */
public final class UnsafeServerException extends GuardException {
    private static final long serialVersionUID = 1L;

    UnsafeServerException(String message) {
        super(message, null);
    }
}
