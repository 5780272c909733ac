package io.mandate.keyspace.api;

/**
 * Thrown by a read of a keyspace that has freed its keys and leases to make room for the leader's snapshot, which is
 * being loaded.
 */
public final class KeyspaceReleasedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public KeyspaceReleasedException() {
        super("this member is loading a snapshot: try again, or ask another member");
    }
}
