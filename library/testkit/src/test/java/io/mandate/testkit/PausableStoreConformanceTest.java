package io.mandate.testkit;

import io.mandate.election.store.LeaseStore;
import org.junit.jupiter.api.Tag;

/** A connection that is not paused passes the conformance suite. */
@Tag("slow")
class PausableStoreConformanceTest extends StoreConformance {
    private final InMemoryStore memory = SimulatedStore.inMemory();

    @Override
    protected LeaseStore connect() {
        return new PausableStore(memory.connect());
    }
}
