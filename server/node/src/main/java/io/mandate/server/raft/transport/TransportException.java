package io.mandate.server.raft.transport;

/**
 * A message could not be sent, had no response, or is malformed. Has no stack trace: it is frequent while a peer is
 * down.
 */
public class TransportException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean neverSent;

    public TransportException(String message) {
        this(message, false);
    }

    /** @param neverSent whether the message certainly did not leave this node */
    public TransportException(String message, boolean neverSent) {
        super(message, null, false, false);
        this.neverSent = neverSent;
    }

    /** Whether the message certainly did not leave this node. */
    public boolean isNeverSent() {
        return neverSent;
    }
}
