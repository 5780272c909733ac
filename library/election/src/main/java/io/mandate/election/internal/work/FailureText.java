package io.mandate.election.internal.work;

import java.nio.file.FileSystemException;

/** What a failure says, for the message of another one. */
public final class FailureText {
    private FailureText() {}

    /** The message, with the class where the message alone gives no reason: it is missing, or only a file's name. */
    public static String of(Throwable failure) {
        String message = failure.getMessage();
        if (message == null || message.isBlank()) {
            return failure.getClass().getName() + " without a message";
        }
        return failure instanceof FileSystemException file && file.getReason() == null
                ? failure.getClass().getSimpleName() + ": " + message
                : message;
    }
}
