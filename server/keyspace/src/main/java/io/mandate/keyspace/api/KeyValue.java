package io.mandate.keyspace.api;

/**
 * A key at one revision.
 *
 * @param createRevision the revision of the put that created the key
 * @param modRevision the revision of the put of this value
 * @param version the number of puts since the key was created, from 1
 * @param leaseId the lease that the key is attached to; 0 for none
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long leaseId) {}
