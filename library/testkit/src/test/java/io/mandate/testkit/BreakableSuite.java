package io.mandate.testkit;

import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** The suite on an in-memory store with a planted fault. */
final class BreakableSuite extends StoreConformance {
    final InMemoryStore memory = SimulatedStore.inMemory();
    private final UnaryOperator<LeaseStore> breaking;

    BreakableSuite(UnaryOperator<LeaseStore> breaking) {
        this.breaking = breaking;
    }

    @Override
    protected LeaseStore connect() {
        return breaking.apply(memory.connect());
    }

    /** A store that is broken may not answer at all. */
    @Override
    void measureLatency() {}

    /** An in-memory store answers within microseconds, so a longer wait would not help. */
    @Override
    protected Duration patience() {
        return Duration.ofSeconds(2);
    }
}
