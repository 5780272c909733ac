package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Tag("integration")
class StoreIdentityTest {
    private Fence fence = Fence.NONE;

    private void writeFrom(InMemoryStore store) {
        try (Election election = Election.on(store.connect()).name("billing").join();
                Leadership led = election.lead().join()) {
            fence = fence.admit("invoices", led.term());
        }
    }

    @Test
    void testsWithANewStoreEachShareAResourceWhetherTheyCloseItOrNot() {
        for (int test = 0; test < 6; test++) {
            InMemoryStore store = SimulatedStore.inMemory();
            writeFrom(store);
            assertThat(fence.token()).isOne();
            if (test % 2 == 0) {
                store.close();
            }
        }
    }

    @Test
    void storesThatExistSideBySideAreToldApart() {
        try (InMemoryStore old = SimulatedStore.inMemory();
                InMemoryStore other = SimulatedStore.inMemory()) {
            writeFrom(old);
            assertThatThrownBy(() -> writeFrom(other)).isInstanceOf(StaleTokenException.class);
        }
    }

    @Test
    void aStoreThatStillHasALeaderIsNotSucceeded() {
        try (Election election =
                        Election.on(SimulatedStore.inMemory()).name("billing").join();
                Leadership led = election.lead().join()) {
            fence = Fence.of(led.term());
            assertThatThrownBy(() -> writeFrom(SimulatedStore.inMemory())).isInstanceOf(StaleTokenException.class);
        }
    }
}
