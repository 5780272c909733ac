package io.mandate.election.store;

/**
 * A lease as the store granted it.
 *
 * @param leaseId never 0
 * @param ttlMillis the requested time to live, or longer
 */
public record LeaseGrant(long leaseId, long ttlMillis) {}
