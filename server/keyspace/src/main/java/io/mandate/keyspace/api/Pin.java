package io.mandate.keyspace.api;

/**
 * Keeps compaction from freeing the history from a revision on, so that a long read, such as a snapshot, can finish.
 * The node may revoke a pin if it needs the memory. Compared by identity. Thread-safe.
 */
public interface Pin {

    /** The kind of reader that holds a pin. It determines how long the node waits before it revokes the pin. */
    enum Holder {
        /** A read that had to start again several times, because compactions removed versions that it needed. */
        READ,
        /** An answer that refers to the stored values until its client has read it. */
        ANSWER,
        /** A hash of all data, for a client or for the comparison of replicas. */
        HASH,
        /** The node's own snapshot, without which its log cannot be shortened. */
        SNAPSHOT,
        /** A backup that is written straight to its directory, which may be a slow or remote one. */
        BACKUP,
        /** A backup that is written to a temporary file first. */
        SPOOLED_BACKUP,
        /** A captured snapshot for which no kind of holder has been set. */
        OTHER
    }

    Holder holder();

    long revision();

    /**
     * Returns a number that keeps changing while the holder of a captured snapshot or of an answer is reading, so that
     * a stalled holder can be detected.
     */
    long progress();

    /** Whether it is neither closed nor revoked. */
    boolean isHeld();

    /**
     * Releases the pinned history without the holder's cooperation. The holder's read then fails with a
     * {@link PinRevokedException}. Has no effect if the pin is already closed or revoked.
     */
    void revoke(String reason);

    /** The holder's view of a pin, with the methods that only the holder calls. */
    interface Own extends Pin, AutoCloseable {
        /** Reports that the holder has read more, which changes {@link #progress}. */
        void advanced();

        /** Sets the action that runs when the pin is revoked. It runs on the revoking thread. */
        void onRevoked(Runnable action);

        /**
         * Throws a {@link PinRevokedException} if the pin was revoked, because the data read so far may then be
         * incomplete.
         */
        void requireNotRevoked();

        @Override
        void close();
    }
}
