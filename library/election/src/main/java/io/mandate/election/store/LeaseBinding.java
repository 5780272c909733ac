package io.mandate.election.store;

/**
 * The tie between a lease and a connection of its holder, as {@link LeaseStore#bindToConnection} creates it.
 * Implementations are thread-safe.
 *
 * @apiNote For integrations.
 */
public interface LeaseBinding extends AutoCloseable {
    /** The binding that a store returns if it cannot bind leases to connections. */
    LeaseBinding NONE = () -> {};

    /**
     * Receives the events of a binding. Its methods are called on any thread, possibly before the binding is returned,
     * and must not block.
     */
    interface Listener {
        /** Called when the connection was opened or lost. The holder must renew its lease at once. */
        void renewNow();

        /**
         * Called if the lease cannot be bound, so that it lasts for its TTL whatever happens to the connection. The
         * reason is for the log.
         */
        void unsupported(String reason);
    }

    /**
     * Gives up the connection, after which the store may end the lease. This method does not block, and may be called
     * more than once.
     */
    @Override
    void close();
}
