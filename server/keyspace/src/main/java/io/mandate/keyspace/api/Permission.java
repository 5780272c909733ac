package io.mandate.keyspace.api;

/** What a role may do with a range of keys. */
public record Permission(KeyRange keys, boolean reads, boolean writes) {}
