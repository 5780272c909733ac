package io.mandate.testkit;

import io.mandate.election.store.LeaseStore;
import java.util.ArrayList;
import java.util.List;

/**
 * An in-memory store for one test, which {@link ElectionExtension} injects. Each simulated process gets its own
 * connection, which the test can pause. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class MandateStore implements AutoCloseable {
    /** The limit of connections in one test. */
    private static final int CONNECTIONS_MAX = 1_000;

    private final InMemoryStore memory = SimulatedStore.inMemory();
    private final List<PausableStore> connections = new ArrayList<>();

    MandateStore() {}

    /** Opens a connection for another simulated process. It is closed after the test. */
    public synchronized PausableStore connect() {
        if (connections.size() >= CONNECTIONS_MAX) {
            throw new IllegalStateException(CONNECTIONS_MAX + " connections are open in one test: use fewer processes");
        }
        PausableStore connection = new PausableStore(memory.connect());
        connections.add(connection);
        return connection;
    }

    /** Returns a connection that is never paused, with which a test can inspect the store or act as an operator. */
    public LeaseStore operator() {
        return memory;
    }

    @Override
    public synchronized void close() {
        connections.forEach(PausableStore::close);
        memory.close();
    }
}
