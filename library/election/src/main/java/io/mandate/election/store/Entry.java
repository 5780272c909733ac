package io.mandate.election.store;

/**
 * A key with its value and versions, at the time it was read or written.
 *
 * @param key the key
 * @param value the value
 * @param version the version of the last write, which is positive and unique among all writes of this key
 * @param creation the version at which the key was created. Among keys that are equal up to their last slash, a key
 *     that was created later always has a larger creation version, even if the earlier keys have been deleted
 * @param leaseId the lease whose end deletes the key; 0 if the key has no lease
 * @apiNote For applications.
 */
public record Entry(String key, String value, long version, long creation, long leaseId) {}
