package io.mandate.election.store;

/**
 * The guarantees of a {@link LeaseStore}. An election refuses a store whose guarantees are not enough for safety, and
 * gives the reason.
 *
 * @param store the name of the store in messages, such as {@code "etcd at 10.0.0.1:2379"}
 * @param expiry what ends a lease that is not renewed
 * @param ttlMillisMin the shortest TTL, in milliseconds
 * @param ttlMillisStep the granularity of TTLs in milliseconds, for example 1,000 if the store counts whole seconds
 * @param creationsGrow whether {@link Entry#creation} always grows, even across deletes, restarts and failovers, as
 *     fencing tokens require
 * @param watches whether {@link LeaseStore#watch} reports changes; if not, candidates poll more often
 * @apiNote For integrations.
 */
public record StoreGuarantees(
        String store, Expiry expiry, long ttlMillisMin, long ttlMillisStep, boolean creationsGrow, boolean watches) {
    /** The mechanism that ends a lease that is not renewed. */
    public enum Expiry {
        /** The store ends the lease, by its own clock. */
        STORE,
        /** A client ends the lease after it has seen no renewal for the TTL, by its own monotonic clock. */
        OBSERVER,
        /** Nothing ends the lease, so a dead leader would lead for ever. Elections refuse such a store. */
        NOBODY
    }

    /**
     * Checks that the store can hold an election safely with this TTL, in milliseconds.
     *
     * @throws IllegalArgumentException if it cannot; the message names the store and what the store lacks
     */
    public void requireElectable(long ttlMillis) {
        if (expiry == Expiry.NOBODY) {
            throw new IllegalArgumentException(
                    store + " does not end leases: a dead leader would lead for ever. Use a store"
                            + " that does, or implement CasStore and use EmulatedLeases");
        }
        if (!creationsGrow) {
            throw new IllegalArgumentException(
                    store + " may give two leaders the same fencing token: a guard could not tell"
                            + " them apart. Use a store whose versions outlive deletes");
        }
        if (ttlMillis < ttlMillisMin) {
            throw new IllegalArgumentException("a TTL of " + ttlMillis + " ms is too short for " + store
                    + ", which keeps leases of " + ttlMillisMin + " ms and longer: raise the TTL");
        }
        if (ttlMillis % ttlMillisStep != 0) {
            throw new IllegalArgumentException("a TTL of " + ttlMillis + " ms cannot be kept by " + store
                    + ", which counts in steps of " + ttlMillisStep + " ms; it would be rounded: use whole steps");
        }
    }
}
