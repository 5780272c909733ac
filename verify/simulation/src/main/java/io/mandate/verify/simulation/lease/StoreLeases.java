package io.mandate.verify.simulation.lease;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.PlantedStoreFault;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualScheduler;
import java.util.List;

/** The leases of the simulated store itself. */
final class StoreLeases implements SimulatedLeases {
    private final SimulatedStore store;

    StoreLeases(SimulatedStore store, PlantedLeaseFault planted) {
        this.store = store;
        if (planted == PlantedLeaseFault.TOKENS_USED_AGAIN) {
            store.plant(PlantedStoreFault.CREATIONS_REPEAT);
        } else if (planted == PlantedLeaseFault.LEASES_END_EARLY) {
            store.plant(PlantedStoreFault.LEASES_END_EARLY);
        }
    }

    @Override
    public LeaseStore client(LeaseStore connection, VirtualScheduler process, double driftBound, long seed) {
        return connection;
    }

    @Override
    public List<Entry> entries(String prefix) {
        return store.entries(prefix);
    }

    @Override
    public void revoke(long leaseId) {
        store.operatorRevokes(leaseId);
    }

    @Override
    public void delete(Entry entry) {
        store.operatorDeletes(entry.key());
    }

    @Override
    public void awaitExpiry(List<String> prefixes) {
        // The store ends them in time.
    }
}
