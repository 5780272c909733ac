package io.mandate.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("servers")
class DeadHolderTest {
    /** Longer than {@code tryLock()} waits for a store that does not answer. */
    private static final long TTL_MILLIS = 10_500;

    @Test
    @Timeout(120)
    void tryLockOutwaitsTheLeaseOfADeadHolder() {
        InMemoryCasStore records = new InMemoryCasStore(Runnable::run);
        try (LeaseStore dead = new EmulatedLeases(records.connect())) {
            dead.grant(TTL_MILLIS)
                    .thenCompose(lease -> dead.compareAndSet("locks/job/1", 0, "dead", lease.leaseId()))
                    .toCompletableFuture()
                    .join();
        }
        // Its last renewal is dated 1970.
        records.names().stream()
                .filter(CasStore::isLease)
                .forEach(name -> records.put(name, records.content(name).replaceFirst("\\d+ $", "1 ")));

        try (LeaseStore store = new EmulatedLeases(records.connect());
                MandateLockRegistry registry = new MandateLockRegistry(() -> Election.on(store), "locks")) {
            TermLock lock = registry.obtain("job");
            assertThat(lock.tryLock()).isTrue();
            assertThat(lock.term().token()).as("after that of the dead holder").isEqualTo(2);
            lock.unlock();
        }
    }
}
