package io.mandate.cli.exit;

/** A driver cannot be fetched; the message says why and what to do. */
public final class FetchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public FetchException(String message) {
        super(message);
    }
}
