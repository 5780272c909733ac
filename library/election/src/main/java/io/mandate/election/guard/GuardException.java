package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.spi.retry.Causes;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a guarded resource could not be read or written. Nothing was written, unless the exception is an
 * {@link OutcomeUnknownException}. The message names the resource, the reason and a remedy.
 *
 * @apiNote For applications.
 */
public class GuardException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception for a failed read or a failed set-up. For a failed write, use {@link #nothingWritten}. */
    public GuardException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns an exception for a write that certainly did not take effect.
     *
     * @param why the reason, with the remedy
     */
    public static GuardException nothingWritten(String resource, String why, @Nullable Throwable cause) {
        return new GuardException("write to " + resource + " failed, nothing was written: " + why, cause);
    }

    /**
     * Returns the exception that a guard throws after a write that failed without taking effect. An unchecked failure
     * is returned unchanged, and a checked failure becomes the cause of a {@code GuardException}. If the failure is an
     * interruption, the thread's interrupt status is set again.
     *
     * @throws io.mandate.election.TermEndedException if the failure is an interruption and the term has ended
     */
    public static RuntimeException unchecked(String resource, Term term, Exception failure) {
        if (failure instanceof RuntimeException asItIs) {
            return asItIs;
        }
        if (failure instanceof InterruptedException || failure instanceof ClosedByInterruptException) {
            Thread.currentThread().interrupt();
            term.requireValid(Duration.ZERO);
            return nothingWritten(resource, "the thread was interrupted", failure);
        }
        return nothingWritten(resource, Causes.describe(failure), failure);
    }
}
