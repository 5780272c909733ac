package io.mandate.election.store;

/**
 * The registration of a callback for changes in a store. Close it to stop the calls.
 *
 * @apiNote For integrations.
 */
public interface Watch extends AutoCloseable {
    /** The watch that a store returns if it cannot watch. */
    Watch NONE = () -> {};

    /**
     * Stops the watch. After this method has returned, the callback is not called again, except for a call that was
     * already being delivered.
     */
    @Override
    void close();
}
