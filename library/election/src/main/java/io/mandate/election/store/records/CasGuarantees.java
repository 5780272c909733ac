package io.mandate.election.store.records;

/**
 * The guarantees and limits of a {@link CasStore}.
 *
 * @param store the name of the store in messages, such as {@code "PostgreSQL at 10.0.0.1:5432"}
 * @param failoverSafe whether a failover either loses no acknowledged write, or raises
 *     {@link CasStore.VersionedRecord#epoch()} if it may have lost writes. If false, elections refuse the store,
 *     because a later leader could get the fencing token of an earlier leader
 * @param recordBytesMax the maximum size of a record's content, in bytes of UTF-8; at least 70,000, so that a record
 *     can hold a value of 65,536 bytes
 * @param readAllMax the maximum number of records in one {@link CasStore#readAll}; at least 1
 * @param ttlMillisMin the shortest TTL of a lease, in milliseconds, which should be several times the latency of a
 *     write
 * @param pollMillisMin the shortest interval between two polls, in milliseconds, for stores that charge for each
 *     request; 0 for no minimum
 * @param watches whether {@link CasStore#watch} reports changes; if not, records are polled
 * @apiNote For integrations.
 */
public record CasGuarantees(
        String store,
        boolean failoverSafe,
        int recordBytesMax,
        int readAllMax,
        long ttlMillisMin,
        long pollMillisMin,
        boolean watches) {
    private static final int RECORD_BYTES_MIN = 70_000;

    /**
     * Creates the guarantees.
     *
     * @throws IllegalArgumentException if the name is blank, or a number is below its minimum
     */
    public CasGuarantees {
        if (store.isBlank()) {
            throw new IllegalArgumentException("a store needs a name of at least 1 character, for messages");
        }
        requireAtLeast("recordBytesMax", recordBytesMax, RECORD_BYTES_MIN);
        requireAtLeast("readAllMax", readAllMax, 1);
        requireAtLeast("ttlMillisMin", ttlMillisMin, 1);
        requireAtLeast("pollMillisMin", pollMillisMin, 0);
    }

    private static void requireAtLeast(String what, long value, long min) {
        if (value < min) {
            throw new IllegalArgumentException("a " + what + " of " + value + " is below " + min + ": raise it");
        }
    }

    /**
     * Returns the default guarantees: records of up to 250,000 bytes, 100 records in one read, a shortest TTL of one
     * second, no minimum interval between polls, and no watches.
     */
    public static CasGuarantees of(String store, boolean failoverSafe) {
        return new CasGuarantees(store, failoverSafe, 250_000, 100, 1_000, 0, false);
    }

    /** Returns a copy with the given maximum size of a record's content, which must be at least 70,000 bytes. */
    public CasGuarantees withRecordBytesMax(int bytes) {
        return new CasGuarantees(store, failoverSafe, bytes, readAllMax, ttlMillisMin, pollMillisMin, watches);
    }

    /** Returns a copy with the given maximum number of records in one {@link CasStore#readAll}. */
    public CasGuarantees withReadAllMax(int records) {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, records, ttlMillisMin, pollMillisMin, watches);
    }

    /** Returns a copy with the given shortest TTL, in milliseconds. */
    public CasGuarantees withTtlMillisMin(long millis) {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, readAllMax, millis, pollMillisMin, watches);
    }

    /** Returns a copy with the given shortest interval between two polls, in milliseconds. */
    public CasGuarantees withPollMillisMin(long millis) {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, readAllMax, ttlMillisMin, millis, watches);
    }

    /** Returns a copy that declares that {@link CasStore#watch} reports changes. */
    public CasGuarantees withWatches() {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, readAllMax, ttlMillisMin, pollMillisMin, true);
    }
}
