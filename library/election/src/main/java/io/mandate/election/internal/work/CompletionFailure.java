package io.mandate.election.internal.work;

import java.util.concurrent.CompletionException;

/** The failure of a future, which its dependent stages wrap. */
public final class CompletionFailure {
    private CompletionFailure() {}

    /** The failure itself, if a stage has wrapped it. */
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
