package io.mandate.election.store;

/** A watch of keys, until it is closed. */
public interface Watch extends AutoCloseable {
    /** The watch of a store that cannot watch. */
    Watch NONE = () -> {};

    /** No call begins after this has returned, except one that was under way. */
    @Override
    void close();
}
