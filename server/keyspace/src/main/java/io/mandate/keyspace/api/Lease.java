package io.mandate.keyspace.api;

/**
 * A granted lease. Renewals are not replicated, so only the leader knows the deadlines (invariants L2, L6 in
 * ARCHITECTURE.md).
 *
 * @param ttlMillis the TTL
 * @param grantIndex the number of this grant, which distinguishes two leases with the same id. (A log index would not:
 *     several grants can share one.)
 * @param endNanos when the lease ends by the clock of {@link LeaseCheckpoint}, or {@link #NO_END}
 */
public record Lease(long id, long ttlMillis, long grantIndex, long endNanos) {
    /** The {@code endNanos} of a lease that has no replicated expiry time, and so may have been renewed at any time. */
    public static final long NO_END = 0;

    /** A lease without a replicated end. */
    public Lease(long id, long ttlMillis, long grantIndex) {
        this(id, ttlMillis, grantIndex, NO_END);
    }

    public boolean hasEnd() {
        return endNanos != NO_END;
    }
}
