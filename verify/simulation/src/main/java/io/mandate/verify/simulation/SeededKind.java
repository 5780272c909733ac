package io.mandate.verify.simulation;

import io.mandate.verify.simulation.election.ElectionSimulation;
import io.mandate.verify.simulation.election.PlantedElectionFault;
import io.mandate.verify.simulation.lease.EarlyTakeOvers;
import io.mandate.verify.simulation.lease.SimulatedLeases;
import io.mandate.verify.simulation.load.LoadSimulation;
import io.mandate.verify.simulation.lock.LockSimulation;
import io.mandate.verify.simulation.partition.PartitionSimulation;
import io.mandate.verify.simulation.partition.PlantedPartitionFault;
import io.mandate.verify.simulation.schedule.ScheduleSimulation;
import io.mandate.verify.simulation.shared.Outcome;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** The simulations of the election library, by the names that {@code ./dev} knows. */
enum SeededKind {
    ELECTION,
    EMULATED,
    LOCKS,
    SCHEDULES,
    PARTITIONS,
    LOAD,
    EARLY_ELECTION,
    EARLY_EMULATED,
    EARLY_PARTITIONS;

    static Optional<SeededKind> named(String name) {
        return Arrays.stream(values())
                .filter(kind -> kind.toString().equals(name))
                .findFirst();
    }

    /**
     * Runs one seed.
     *
     * @param fault the name of the fault to plant, or NONE
     * @throws IllegalArgumentException if this simulation has no such fault
     */
    Outcome run(long seed, String fault, Consumer<String> trace) {
        return switch (this) {
            case ELECTION, EARLY_ELECTION -> election(seed, SimulatedLeases.Kind.STORE, fault, trace);
            case EMULATED, EARLY_EMULATED -> election(seed, SimulatedLeases.Kind.HOSTS, fault, trace);
            case PARTITIONS, EARLY_PARTITIONS ->
                new PartitionSimulation(seed, earlyTakeOver(), fault(PlantedPartitionFault.class, fault), trace)
                        .run()
                        .outcome();
            case LOCKS -> {
                requireNone(fault);
                yield new LockSimulation(seed, trace).run().outcome();
            }
            case SCHEDULES -> {
                requireNone(fault);
                yield new ScheduleSimulation(seed, trace).run().outcome();
            }
            case LOAD -> {
                requireNone(fault);
                yield new LoadSimulation(seed, trace).run().outcome();
            }
        };
    }

    private EarlyTakeOvers.Setting earlyTakeOver() {
        return switch (this) {
            case EARLY_ELECTION, EARLY_EMULATED, EARLY_PARTITIONS -> EarlyTakeOvers.Setting.ON;
            default -> EarlyTakeOvers.Setting.OFF;
        };
    }

    private Outcome election(long seed, SimulatedLeases.Kind leases, String fault, Consumer<String> trace) {
        return new ElectionSimulation(seed, leases, earlyTakeOver(), fault(PlantedElectionFault.class, fault), trace)
                .run()
                .outcome();
    }

    static void requireNone(String fault) {
        if (!fault.equals("NONE")) {
            throw new IllegalArgumentException("this simulation has no planted faults, and this is one: " + fault);
        }
    }

    private static <F extends Enum<F>> F fault(Class<F> faults, String name) {
        return Arrays.stream(faults.getEnumConstants())
                .filter(fault -> fault.name().equals(name.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no fault '" + name + "': use one of " + Arrays.toString(faults.getEnumConstants())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
