package io.mandate.election.store;

/** Ties a lease to a connection of its holder: see {@link LeaseStore#bindToConnection}. Thread-safe. */
public interface LeaseBinding extends AutoCloseable {
    /** Of a store that cannot bind leases. */
    LeaseBinding NONE = () -> {};

    /** Is called on any thread, also before the binding is returned, and returns at once. */
    interface Listener {
        /** The connection is new or lost: the holder must renew its lease now. */
        void renewNow();

        /** The lease lasts for its TTL, whatever becomes of the connection. The reason is for the log. */
        void unsupported(String reason);
    }

    /** Gives up the connection, after which the store may end the lease. Does not block, and may be repeated. */
    @Override
    void close();
}
