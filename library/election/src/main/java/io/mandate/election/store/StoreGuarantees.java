package io.mandate.election.store;

/**
 * What a store promises. An election refuses a store that is not safe, with the reason.
 *
 * @param store its name in messages, for instance {@code "etcd at 10.0.0.1:2379"}
 * @param expiry what ends a lease that is not renewed
 * @param ttlMillisMin the shortest TTL
 * @param ttlMillisStep TTLs are multiples of this: 1,000 if the store counts whole seconds
 * @param creationsGrow whether {@link Entry#creation} always grows, also across deletes, restarts and failover, as
 *     fencing tokens must
 * @param watches whether {@link LeaseStore#watch} reports changes; otherwise candidates poll more often
 */
public record StoreGuarantees(
        String store, Expiry expiry, long ttlMillisMin, long ttlMillisStep, boolean creationsGrow, boolean watches) {
    /** What ends a lease that is not renewed. */
    public enum Expiry {
        /** The store, by its own clock. */
        STORE,
        /** A client that has seen no renewal for the TTL, by its own monotonic clock. */
        OBSERVER,
        /** Nothing: a dead leader would lead for ever. */
        NOBODY
    }

    /**
     * Returns if an election is safe with this TTL.
     *
     * @throws IllegalArgumentException if not; names the store, what it cannot do, and a remedy
     */
    public void requireElectable(long ttlMillis) {
        if (expiry == Expiry.NOBODY) {
            throw new IllegalArgumentException(
                    store + " does not end leases: a dead leader would lead for ever. Use a store"
                            + " that does, or implement CasStore and use EmulatedLeases");
        }
        if (!creationsGrow) {
            throw new IllegalArgumentException(
                    store + " may number a later leader like an earlier one: a guard could not tell"
                            + " them apart. Use a store whose versions outlive deletes");
        }
        if (ttlMillis < ttlMillisMin) {
            throw new IllegalArgumentException("a TTL of " + ttlMillis + " ms is too short for " + store
                    + ", which keeps leases of " + ttlMillisMin + " ms and longer");
        }
        if (ttlMillis % ttlMillisStep != 0) {
            throw new IllegalArgumentException("a TTL of " + ttlMillis + " ms cannot be kept by " + store
                    + ", which counts in steps of " + ttlMillisStep + " ms; it would be rounded");
        }
    }
}
