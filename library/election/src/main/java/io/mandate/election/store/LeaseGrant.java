package io.mandate.election.store;

/**
 * A lease that the store has granted.
 *
 * @param leaseId the id of the lease, which is never 0
 * @param ttlMillis the granted TTL in milliseconds, which is at least the requested TTL
 * @apiNote For integrations.
 */
public record LeaseGrant(long leaseId, long ttlMillis) {}
