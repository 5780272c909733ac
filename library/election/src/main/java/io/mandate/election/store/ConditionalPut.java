package io.mandate.election.store;

/**
 * One item of {@link LeaseStore#compareAndSetAll}, with the arguments of {@link LeaseStore#compareAndSet}.
 *
 * @param key the key to write
 * @param expectedVersion the {@link Entry#version} of the entry to replace, or 0 if the key must not exist
 * @param value the new value
 * @apiNote For integrations.
 */
public record ConditionalPut(String key, long expectedVersion, String value) {}
