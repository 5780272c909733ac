package io.mandate.election.store;

/**
 * One item of {@link LeaseStore#deleteAll}, with the arguments of {@link LeaseStore#delete}.
 *
 * @param key the key to delete
 * @param creation the {@link Entry#creation} that the key must have
 * @apiNote For integrations.
 */
public record ConditionalDelete(String key, long creation) {}
