package io.mandate.verify.history;

/** One operation as its client saw it. Times are {@code System.nanoTime()} of the JVM in which all clients run. */
public sealed interface ClientOperation {
    int key();

    long callNanos();

    /** When the answer came. An operation with an unknown outcome may take effect later. */
    long returnNanos();

    /** What the client knows about its write. */
    enum Outcome {
        /** Acknowledged. */
        APPLIED,
        /** The comparison was false. */
        REFUSED,
        /** An error: the write may have been applied, may still be, or never will be. */
        UNKNOWN
    }

    /**
     * A put, or a put on condition that the key has the expected modification revision.
     *
     * @param value unique in the history, not 0
     * @param expectedModRevision 0 for "absent", {@link #UNCONDITIONAL} for a plain put
     * @param revision header revision of the answer; 0 if the outcome is unknown
     * @param seen the key's version in the answer to a refused write; else {@link KeyVersion#ABSENT}
     */
    record Write(
            int key,
            long value,
            long expectedModRevision,
            Outcome outcome,
            long revision,
            KeyVersion seen,
            long callNanos,
            long returnNanos)
            implements ClientOperation {
        public static final long UNCONDITIONAL = -1;

        public Write {
            if (value == 0) {
                throw new IllegalArgumentException("0 stands for an absent key");
            }
        }
    }

    /** An answered linearizable read of one key. */
    record Read(int key, long revision, KeyVersion seen, long callNanos, long returnNanos) implements ClientOperation {}
}
