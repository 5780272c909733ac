package io.mandate.server.raft.proposal;

/** Thrown if bytes are not a valid batch or log entry, or have a format that this release cannot read. */
public final class UnreadableBatchException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public UnreadableBatchException(String message) {
        super(message);
    }
}
