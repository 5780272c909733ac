package io.mandate.demo;

/**
 * A term ended that the demo did not end, because its holder could not renew it in time. The message names the holder.
 */
final class TermLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TermLostException(String message) {
        super(message);
    }
}
