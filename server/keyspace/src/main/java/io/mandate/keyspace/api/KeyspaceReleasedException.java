package io.mandate.keyspace.api;

/** The keys and leases of a keyspace were given up, because a snapshot that replaces them is being loaded. */
public final class KeyspaceReleasedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public KeyspaceReleasedException() {
        super("this member is loading a snapshot: try again, or ask another member");
    }
}
