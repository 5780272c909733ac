package io.mandate.election.store;

/**
 * A write of a batch: as {@link LeaseStore#compareAndSet}.
 *
 * @param expectedVersion {@link Entry#version} of the entry to replace, or 0 if there must be no such key
 */
public record ConditionalPut(String key, long expectedVersion, String value) {}
