package io.mandate.election.store.records;

/**
 * What a {@link CasStore} promises.
 *
 * @param store its name in messages, for instance {@code "PostgreSQL at 10.0.0.1:5432"}
 * @param failoverSafe whether a failover loses no acknowledged write, or raises
 *     {@link CasStore.VersionedRecord#epoch()} if it may have lost some. Otherwise elections refuse the store: a later
 *     leader could get the fencing token of an earlier one
 * @param recordBytesMax longest content of a record, in bytes of UTF-8: at least 70,000, to hold a value of 65,536
 * @param readAllMax most records of one {@link CasStore#readAll}
 * @param ttlMillisMin the shortest TTL of a lease: several times as long as a write takes
 * @param pollMillisMin the shortest pause between two polls, for stores whose requests cost money; 0 for none
 * @param watches whether {@link CasStore#watch} reports changes; otherwise records are polled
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
            throw new IllegalArgumentException("a " + what + " of " + value + " is below " + min + ": choose more");
        }
    }

    /**
     * The guarantees of a store with records of 250,000 bytes and leases of a second, that reads 100 records at a time
     * and cannot watch.
     */
    public static CasGuarantees of(String store, boolean failoverSafe) {
        return new CasGuarantees(store, failoverSafe, 250_000, 100, 1_000, 0, false);
    }

    public CasGuarantees withRecordBytesMax(int bytes) {
        return new CasGuarantees(store, failoverSafe, bytes, readAllMax, ttlMillisMin, pollMillisMin, watches);
    }

    public CasGuarantees withReadAllMax(int records) {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, records, ttlMillisMin, pollMillisMin, watches);
    }

    public CasGuarantees withTtlMillisMin(long millis) {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, readAllMax, millis, pollMillisMin, watches);
    }

    public CasGuarantees withPollMillisMin(long millis) {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, readAllMax, ttlMillisMin, millis, watches);
    }

    /** For a store whose {@link CasStore#watch} reports changes. */
    public CasGuarantees withWatches() {
        return new CasGuarantees(store, failoverSafe, recordBytesMax, readAllMax, ttlMillisMin, pollMillisMin, true);
    }
}
