package io.mandate.election;

import io.mandate.election.internal.TermAccess;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a term has ended, or will end before the next step of the work could finish. The work must stop.
 *
 * @apiNote For applications.
 */
public final class TermEndedException extends ElectionException {
    private static final long serialVersionUID = 1L;

    private final @Nullable TermEnd reason;

    /**
     * Creates an exception with the given message and reason.
     *
     * @param reason why the term ended, or null if the term has not ended but too little of it remains
     */
    public TermEndedException(String message, @Nullable TermEnd reason) {
        super(message);
        this.reason = reason;
    }

    /**
     * Ends the term as {@link TermEnd#SUPERSEDED}, unless the term has already ended, and returns an exception for the
     * caller to throw. This method is for a guard that finds the term to be over without seeing a larger token. A guard
     * that has seen a larger token uses {@code StaleTokenException.of}.
     */
    public static TermEndedException superseded(Term term, String message) {
        TermAccess.superseded(term);
        return new TermEndedException(message, TermEnd.SUPERSEDED);
    }

    /** Returns why the term ended, or an empty optional if the term has not ended but too little of it remains. */
    public Optional<TermEnd> reason() {
        return Optional.ofNullable(reason);
    }
}
