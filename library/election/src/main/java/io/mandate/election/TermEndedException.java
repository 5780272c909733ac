package io.mandate.election;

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

    /** The reason for its end; empty if the term is not over, but ends sooner than required. */
    public Optional<TermEnd> reason() {
        return Optional.ofNullable(reason);
    }
}
