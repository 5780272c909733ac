package io.mandate.keyspace.api;

/** A long read cannot be finished, because its {@link Pin} was revoked. */
public final class PinRevokedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public PinRevokedException(String reason) {
        super("the read of the data was given up, because " + reason + ": try again, or ask another member");
    }
}
