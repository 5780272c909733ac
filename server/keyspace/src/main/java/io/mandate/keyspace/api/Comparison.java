package io.mandate.keyspace.api;

/**
 * A command of the check that all replicas have equal data (invariant S4 in ARCHITECTURE.md): it either starts a check
 * or reports one member's hash. It changes no data, and goes through the log only so that all replicas see it at the
 * same index.
 */
public sealed interface Comparison extends Command {
    /** The random number that the steps of one comparison share. */
    long id();

    /** Each replica hashes the data that it has at this place in the log. */
    record Begin(long id) implements Comparison {}

    /** The hash of one member's data. */
    record Report(long id, long memberId, long hash) implements Comparison {}
}
