package io.mandate.testkit;

import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** The suite on an in-memory store with a planted fault. */
final class BreakableSuite extends StoreConformance {
    final InMemoryStore memory = SimulatedStore.inMemory();
    private final UnaryOperator<LeaseStore> breaking;
    private final Duration patience;

    BreakableSuite(UnaryOperator<LeaseStore> breaking, Duration patience) {
        this.patience = patience;
        this.breaking = breaking;
    }

    @Override
    protected LeaseStore connect() {
        return breaking.apply(memory.connect());
    }

    /** A store that is broken may not answer at all. */
    @Override
    void measureLatency() {}

    @Override
    protected Duration patience() {
        return patience;
    }
}
