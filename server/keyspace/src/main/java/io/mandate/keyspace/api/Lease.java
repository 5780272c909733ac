package io.mandate.keyspace.api;

/**
 * A granted lease. The keyspace does not know when it ends: renewals are not replicated, and only the leader keeps the
 * deadlines (L2, L6).
 *
 * @param ttlMillis the TTL
 * @param grantIndex the number of this grant, which distinguishes two leases with the same id. (A log index would not:
 *     several grants can share one.)
 */
public record Lease(long id, long ttlMillis, long grantIndex) {}
