package io.mandate.verify.simulation;

import io.mandate.verify.simulation.change.ChangeSimulation;
import io.mandate.verify.simulation.election.ElectionSimulation;
import io.mandate.verify.simulation.election.PlantedElectionFault;
import io.mandate.verify.simulation.lease.EarlyTakeOvers;
import io.mandate.verify.simulation.lease.SimulatedLeases;
import io.mandate.verify.simulation.load.LoadSimulation;
import io.mandate.verify.simulation.lock.LockSimulation;
import io.mandate.verify.simulation.partition.PartitionSimulation;
import io.mandate.verify.simulation.partition.PlantedPartitionFault;
import io.mandate.verify.simulation.raft.RaftSimulation;
import io.mandate.verify.simulation.schedule.AttemptSimulation;
import io.mandate.verify.simulation.schedule.RolloutSimulation;
import io.mandate.verify.simulation.schedule.ScheduleSimulation;
import io.mandate.verify.simulation.schedule.ShareSimulation;
import io.mandate.verify.simulation.schedule.TriggerSimulation;
import io.mandate.verify.simulation.schedule.TurnSimulation;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.store.StoreSimulation;
import io.mandate.verify.simulation.timeline.Timeline;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The simulations, by the names that {@code ./dev} knows. */
enum SeededKind {
    ELECTION,
    EMULATED,
    LOCKS,
    SCHEDULES,
    ROLLOUTS,
    ATTEMPTS,
    TURNS,
    SHARES,
    TRIGGERS,
    CHANGES,
    PARTITIONS,
    LOAD,
    EARLY_ELECTION,
    EARLY_EMULATED,
    EARLY_PARTITIONS,
    RAFT,
    STORE;

    /** The name of no planted fault. */
    static final String NONE = "NONE";

    /**
     * What a seed of any simulation has done.
     *
     * @param violations the first violation of each invariant, by its name, in the order of time
     * @param totals the counts that belong into the first line of a sweep
     * @param counts further counts, such as the faults that took effect
     * @param excuse why less than everything was demanded of a seed without a violation; null if everything was
     */
    record Run(
            Map<String, String> violations,
            Map<String, Long> totals,
            Map<String, Long> counts,
            @Nullable String excuse) {
        Run(Map<String, String> violations, Map<String, Long> totals, Map<String, Long> counts) {
            this(violations, totals, counts, null);
        }

        Run excusedBy(String reason) {
            return new Run(violations, totals, counts, reason);
        }

        /** For a simulation that ends at its first violation, whose message begins with the invariant. */
        static Run endedBy(@Nullable String violation, Map<String, Long> totals, Map<String, Long> counts) {
            Map<String, String> violations = violation == null
                    ? Map.of()
                    : Map.of(violation.replaceFirst("(?s)^(at \\d+ ms: )?([^:]*).*", "$2"), violation);
            return new Run(violations, totals, counts);
        }

        @Nullable
        String violation() {
            return violations.values().stream().findFirst().orElse(null);
        }
    }

    static Set<SeededKind> ofTheLibrary() {
        return EnumSet.complementOf(EnumSet.of(RAFT, STORE));
    }

    static SeededKind named(String name) {
        return Arrays.stream(values())
                .filter(kind -> kind.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no simulation '" + name + "': use one of " + Arrays.toString(values())));
    }

    /** Throws an {@link IllegalArgumentException} if this simulation cannot plant the fault. */
    void requireFault(String fault) {
        switch (this) {
            case ELECTION, EMULATED, EARLY_ELECTION, EARLY_EMULATED ->
                constant("fault", PlantedElectionFault.class, fault);
            case PARTITIONS, EARLY_PARTITIONS -> constant("fault", PlantedPartitionFault.class, fault);
            default -> {
                if (!fault.equals(NONE)) {
                    throw new IllegalArgumentException(
                            "this simulation has no planted faults, and this is one: " + fault);
                }
            }
        }
    }

    /**
     * Runs one seed.
     *
     * @param fault the name of a fault that {@link #requireFault} accepts
     * @param trace receives a line for each event, unless it is {@link Trace#OFF}
     */
    Run run(long seed, String fault, Consumer<String> trace) {
        return switch (this) {
            case ELECTION, EARLY_ELECTION -> election(seed, SimulatedLeases.Kind.STORE, fault, trace);
            case EMULATED, EARLY_EMULATED -> election(seed, SimulatedLeases.Kind.HOSTS, fault, trace);
            case PARTITIONS, EARLY_PARTITIONS -> partitions(seed, fault, trace);
            case LOCKS -> of(new LockSimulation(seed, trace).run().outcome());
            case SCHEDULES -> of(new ScheduleSimulation(seed, trace).run().outcome());
            case ROLLOUTS -> of(new RolloutSimulation(seed, trace).run().outcome());
            case ATTEMPTS -> of(new AttemptSimulation(seed, trace).run().outcome());
            case TURNS -> of(new TurnSimulation(seed, trace).run().outcome());
            case TRIGGERS -> of(new TriggerSimulation(seed, trace).run());
            case SHARES -> of(new ShareSimulation(seed, trace).run().outcome());
            case CHANGES -> of(new ChangeSimulation(seed, trace).run().outcome());
            case LOAD -> of(new LoadSimulation(seed, trace).run().outcome());
            case RAFT -> raft(seed, trace);
            case STORE -> store(seed, trace);
        };
    }

    private EarlyTakeOvers.Setting earlyTakeOver() {
        return name().startsWith("EARLY_") ? EarlyTakeOvers.Setting.ON : EarlyTakeOvers.Setting.OFF;
    }

    private Run election(long seed, SimulatedLeases.Kind leases, String fault, Consumer<String> trace) {
        PlantedElectionFault planted = constant("fault", PlantedElectionFault.class, fault);
        return of(new ElectionSimulation(seed, leases, earlyTakeOver(), planted, trace)
                .run()
                .outcome());
    }

    private Run partitions(long seed, String fault, Consumer<String> trace) {
        PlantedPartitionFault planted = constant("fault", PlantedPartitionFault.class, fault);
        return of(new PartitionSimulation(seed, earlyTakeOver(), planted, trace)
                .run()
                .outcome());
    }

    private static Run of(Outcome outcome) {
        Map<String, Long> totals = new LinkedHashMap<>();
        totals.put("terms", outcome.terms());
        totals.put("pauses inside tasks", outcome.pauses());
        totals.put("clock jumps inside tasks", outcome.jumps());
        return new Run(outcome.violations(), totals, outcome.counts());
    }

    private static Run raft(long seed, Consumer<String> trace) {
        RaftSimulation.Result result = new RaftSimulation(seed, trace == Trace.OFF ? Timeline.SILENT : trace).run();
        Map<String, Long> totals = Map.of("changes", result.changes(), "terms", result.terms());
        return Run.endedBy(result.violation(), new TreeMap<>(totals), new TreeMap<>(result.faults()));
    }

    /** What the nodes log is a part of the trace. */
    private static Run store(long seed, Consumer<String> trace) {
        StoreSimulation simulation = new StoreSimulation(seed, trace == Trace.OFF ? Timeline.SILENT : trace);
        StoreSimulation.Result result =
                trace == Trace.OFF ? simulation.run() : ServerLog.redirected(simulation::logged, simulation::run);
        Map<String, Long> totals = Map.of(
                "acknowledged writes", result.acknowledged(),
                "loaded snapshots", result.snapshots(),
                "terms", result.terms());
        Map<String, Long> faults = new TreeMap<>();
        result.faults().forEach((fault, count) -> faults.put(fault.toString(), count));
        Run run = Run.endedBy(result.violation(), new TreeMap<>(totals), faults);
        return result.excused().keySet().stream()
                .findFirst()
                .map(excuse -> run.excusedBy(excuse.toString()))
                .orElse(run);
    }

    /** Returns the constant of this name, in any case; {@code what} is its noun in the message of a refusal. */
    static <C extends Enum<C>> C constant(String what, Class<C> type, String name) {
        return Arrays.stream(type.getEnumConstants())
                .filter(constant -> constant.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no " + what + " '" + name + "': use one of "
                        + Arrays.toString(type.getEnumConstants())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
