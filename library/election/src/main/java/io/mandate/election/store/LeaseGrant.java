package io.mandate.election.store;

/**
 * A lease as the store granted it.
 *
 * @param leaseId never 0
 * @param ttlMillis the requested TTL, or longer
 */
public record LeaseGrant(long leaseId, long ttlMillis) {}
