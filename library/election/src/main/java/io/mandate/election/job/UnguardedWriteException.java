package io.mandate.election.job;

import io.mandate.election.guard.GuardException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if an exactly-once job tries a write that its guard would not cover. The write is not committed. The run
 * commits nothing more and fails, even if it catches this exception.
 *
 * @see Unguarded
 * @apiNote For applications with jobs.
 */
public final class UnguardedWriteException extends GuardException {
    private static final long serialVersionUID = 1L;

    UnguardedWriteException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
