package io.mandate.keyspace.api;

/**
 * Data that cannot be decoded: they are damaged, incomplete, or written by a newer release. The message names the cause
 * and the remedy.
 */
public final class MalformedDataException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedDataException(String message) {
        super(message);
    }
}
