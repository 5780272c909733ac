package io.mandate.election.guard;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the guard could not find out whether a write took effect, in whole or in part. A call of {@link Guard#once}
 * can be retried with the same operation id. After any other write, read the resource before you do anything that must
 * not be done twice.
 *
 * @apiNote For applications.
 */
public final class OutcomeUnknownException extends GuardException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for a write to the named resource.
     *
     * @param why the reason, with the remedy
     */
    public OutcomeUnknownException(String resource, String why, @Nullable Throwable cause) {
        super("whether the write to " + resource + " took effect is unknown: " + why, cause);
    }
}
