package io.mandate.keyspace.api;

/** A step in comparing the replicas (S4). It changes nothing: the log only gives all replicas the same order. */
public sealed interface Comparison extends Command {
    /** The random number that the steps of one comparison share. */
    long id();

    @Override
    default <R> R accept(Handler<R> handler) {
        return handler.comparison(this);
    }

    /** Each replica hashes the data that it has at this place in the log. */
    record Begin(long id) implements Comparison {}

    /** The hash of one member's data. */
    record Report(long id, long memberId, long hash) implements Comparison {}
}
