package io.mandate.election.spi.retry;

import java.nio.file.FileSystemException;
import java.util.concurrent.CompletionException;

/**
 * Helpers that unwrap and describe exceptions. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class Causes {
    private Causes() {}

    /**
     * Returns the cause of a {@link CompletionException}, in which dependent stages wrap the failure of a future. Any
     * other exception is returned unchanged.
     */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /**
     * Returns a description of a failure, for use in the message of another exception. The description includes the
     * class of the failure if its message is missing or is only a file name. The text is for people, and may change
     * between releases.
     */
    public static String describe(Throwable failure) {
        String message = failure.getMessage();
        if (message == null || message.isBlank()) {
            return failure.getClass().getName() + " without a message";
        }
        return failure instanceof FileSystemException file && file.getReason() == null
                ? failure.getClass().getSimpleName() + ": " + message
                : message;
    }
}
