package io.mandate.election.job;

import io.mandate.election.guard.GuardException;

/**
 * Thrown if a guarded job tries a write that its guard would not cover. The statement was not sent. The run commits
 * nothing more and fails, even if it catches this exception.
 *
 * @see Unguarded
 */
public final class UnguardedWriteException extends GuardException {
    private static final long serialVersionUID = 1L;

    UnguardedWriteException(String message) {
        super(message, null);
    }
}
