package io.mandate.verify.simulation.lease;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.util.List;

/** How the hosts of a simulation get leases from the simulated store, and what an operator sees and does there. */
public interface SimulatedLeases {
    /** Who ends the leases. */
    enum Kind {
        /** The store itself. */
        STORE,
        /** The hosts, each by its own clock: {@link io.mandate.election.store.records.EmulatedLeases}. */
        HOSTS;

        public SimulatedLeases in(SimulatedStore store, VirtualTime time, PlantedLeaseFault planted) {
            return this == STORE ? new StoreLeases(store, planted) : new HostLeases(store, time, planted);
        }
    }

    /** The store as a host uses it, over its connection. */
    LeaseStore client(LeaseStore connection, VirtualScheduler process, double driftBound, long seed);

    /** The living entries with a prefix, in the order of creation. */
    List<Entry> entries(String prefix);

    /** Revokes a lease at once. */
    void revoke(long leaseId);

    /** Deletes a key at once. */
    void delete(Entry entry);

    /** Lets the time pass after which the leases of all hosts that are gone have ended. */
    void awaitExpiry(List<String> prefixes);
}
