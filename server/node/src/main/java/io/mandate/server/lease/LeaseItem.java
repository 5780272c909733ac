package io.mandate.server.lease;

/**
 * One lease in a renewal, a TTL query or a report of a closed connection, as it is passed to the leader.
 *
 * @param connection the holder's number for the stream that the lease is bound to, from 1; 0 if it is not bound
 * @param graceMillis if the holder's side has closed that connection, how long the lease outlives it; otherwise 0
 */
record LeaseItem(long leaseId, long connection, long graceMillis) {
    static LeaseItem unbound(long leaseId) {
        return new LeaseItem(leaseId, 0, 0);
    }
}
