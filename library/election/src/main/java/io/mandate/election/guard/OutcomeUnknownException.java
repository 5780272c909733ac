package io.mandate.election.guard;

import org.jspecify.annotations.Nullable;

/**
 * Whether a write took effect, or all of it, could not be learned. An operation that was done by {@link Guard#once} can
 * be repeated; otherwise read the resource before doing anything that must not be done twice.
 */
public final class OutcomeUnknownException extends GuardException {
    private static final long serialVersionUID = 1L;

    /** @param why with the remedy */
    public OutcomeUnknownException(String resource, String why, @Nullable Throwable cause) {
        super("whether the write to " + resource + " took effect is unknown: " + why, cause);
    }
}
