package io.mandate.election.spi.retry;

import java.nio.file.FileSystemException;
import java.util.concurrent.CompletionException;

/** Finds out why something has failed. Thread-safe. */
public final class Causes {
    private Causes() {}

    /** The failure of a future, without the {@link CompletionException} that dependent stages wrap it in. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /**
     * What a failure says, for the message of another one. Its class is named where the message alone gives no reason:
     * where it is missing, or only a file's name. The text is for people, and may change.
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
