package io.mandate.verify.simulation.election;

import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedConnection;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.verify.simulation.shared.World;
import java.util.List;
import java.util.random.RandomGenerator;

/** A process with a candidate in each election. They share one lease. */
final class SimulatedHost {
    private final VirtualScheduler process;
    private final SimulatedConnection connection;
    private final List<SimulatedCandidate> candidates;

    SimulatedHost(ElectionSimulation simulation, VirtualScheduler process, RandomGenerator random) {
        this.process = process;
        this.connection = simulation.store().client(process);
        double driftBound = World.DRIFT_BOUND;
        LeaseStore client = simulation
                .takeOvers()
                .client(
                        process,
                        connection,
                        kept -> simulation.leases().client(kept, process, driftBound, random.nextLong()));
        LeaseStore requests =
                simulation.preemptions().of(process, simulation.trace().requests(process, client), driftBound);
        LeaseStore store = switch (simulation.planted()) {
            case DEADLINE_FROM_THE_ANSWER -> new MiscountedRenewals(requests, process);
            case KEY_ON_THE_LEASE_BEFORE -> new KeysOnTheLeaseBefore(requests);
            default -> requests;
        };
        this.candidates = simulation.elections().stream()
                .map(name -> new SimulatedCandidate(simulation, name, process, store, random))
                .toList();
    }

    VirtualScheduler process() {
        return process;
    }

    SimulatedConnection connection() {
        return connection;
    }

    List<SimulatedCandidate> candidates() {
        return candidates;
    }

    void join() {
        process.deliver(() -> candidates.forEach(SimulatedCandidate::join));
    }

    void resign(int election) {
        process.deliver(candidates.get(election)::resign);
    }

    void leave() {
        process.deliver(() -> candidates.forEach(SimulatedCandidate::leave));
    }

    @Override
    public String toString() {
        return process.toString();
    }
}
