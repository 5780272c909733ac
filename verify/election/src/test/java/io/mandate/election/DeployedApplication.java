package io.mandate.election;

import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;

/** Uses the runtime of its class loader, and closes it. */
public final class DeployedApplication implements Runnable {
    /** The store in memory has a thread until the time of its last lease is over. */
    @Override
    public void run() {
        try (InMemoryStore store = SimulatedStore.inMemory()) {
            Election election = Election.on(store)
                    .name("billing")
                    .drainTimeout(Duration.ofMillis(10))
                    .join();
            election.runWhileLeading(term -> {});
            // Never closed.
            election.lead().join();
            PartitionMembership member = PartitionedWorkload.of(store, "orders", 2)
                    .member("only")
                    .join(partition -> partition.drainRequested().join());
            member.joined().join();
            ElectionRuntime.ofProcess().close();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException("nobody interrupts this", interrupted);
        }
    }
}
