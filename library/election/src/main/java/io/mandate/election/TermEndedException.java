package io.mandate.election;

import io.mandate.election.internal.TermAccess;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The term is over, or ends before the next step could finish. The work must stop. */
public final class TermEndedException extends ElectionException {
    private static final long serialVersionUID = 1L;

    private final @Nullable TermEnd reason;

    /** @param reason null if the term is not over yet, but too short */
    public TermEndedException(String message, @Nullable TermEnd reason) {
        super(message);
        this.reason = reason;
    }

    /**
     * Ends a term as {@link TermEnd#SUPERSEDED}, unless it is over, and returns the refusal. It is for a guard which
     * has found that the term is over without seeing a larger token; one that has seen it uses
     * {@code StaleTokenException.of}.
     */
    public static TermEndedException superseded(Term term, String message) {
        TermAccess.superseded(term);
        return new TermEndedException(message, TermEnd.SUPERSEDED);
    }

    /** The reason for its end; empty if the term is not over, but ends sooner than required. */
    public Optional<TermEnd> reason() {
        return Optional.ofNullable(reason);
    }
}
