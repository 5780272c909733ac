package io.mandate.election.store;

/**
 * A key as it was at one moment.
 *
 * @param key the key
 * @param value the value
 * @param version the version of the last write, above 0; unique among all writes of this key
 * @param creation the version at which the key was created. Among keys that are equal up to their last slash, a later
 *     key always has a larger one, even if the earlier keys have been deleted
 * @param leaseId the lease that the key ends with; 0 for none
 */
public record Entry(String key, String value, long version, long creation, long leaseId) {}
