package io.mandate.server.raft.proposal;

/** The bytes are not a batch, or one that this release cannot read. */
public final class UnreadableBatchException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public UnreadableBatchException(String message) {
        super(message);
    }
}
