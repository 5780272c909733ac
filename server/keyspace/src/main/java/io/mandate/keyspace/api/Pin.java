package io.mandate.keyspace.api;

/**
 * Keeps compaction from freeing the history from a revision on, so that a long read, such as a snapshot, can finish.
 * The node may revoke a pin if it needs the memory. Compared by identity. Thread-safe.
 */
public interface Pin {

    /** Who reads, which decides for how long others wait for it. */
    enum Holder {
        /** A read that compactions have overtaken several times. */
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
        /** A captured snapshot whose holder has not named itself. */
        OTHER
    }

    Holder holder();

    long revision();

    /** A number that changes as long as the holder of a captured snapshot, or of an answer, reads. */
    long progress();

    /** Whether it is neither closed nor revoked. */
    boolean isHeld();

    /**
     * Frees what the pin keeps, without the help of its holder, whose read fails with a {@link PinRevokedException}. No
     * effect unless it is held.
     */
    void revoke(String reason);

    /** A pin, as its holder has it. */
    interface Own extends Pin, AutoCloseable {
        /** Changes the {@link #progress}. */
        void advanced();

        /** Sets what the revoking thread runs. */
        void onRevoked(Runnable action);

        /** Throws a {@link PinRevokedException} if what was read before may be incomplete. */
        void requireNotRevoked();

        @Override
        void close();
    }
}
