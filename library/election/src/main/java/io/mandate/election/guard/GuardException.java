package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.spi.retry.Causes;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A guarded resource could not be read or written. Nothing was written, unless this is an
 * {@link OutcomeUnknownException}. The message names the resource, the reason and a remedy.
 */
public class GuardException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** For failures of reading, and of set-up. */
    public GuardException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /**
     * For a write that did not take effect.
     *
     * @param why with the remedy
     */
    public static GuardException nothingWritten(String resource, String why, @Nullable Throwable cause) {
        return new GuardException("write to " + resource + " failed, nothing was written: " + why, cause);
    }

    /**
     * What the caller of a guard gets after a write that failed and did not take effect: an unchecked exception as it
     * is, a checked one as the cause of a {@code GuardException}. A thread that was interrupted stays interrupted.
     *
     * @throws io.mandate.election.TermEndedException if the thread was interrupted because the term is over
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
