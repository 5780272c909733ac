package io.mandate.verify.simulation.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.guard.GuardActivity;
import io.mandate.verify.simulation.guard.GuardedWrites;
import io.mandate.verify.simulation.guard.PlantedGuardFault;
import io.mandate.verify.simulation.lease.SimulatedLeases;
import io.mandate.verify.simulation.shared.Detections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The invariants E1 to E9 over many seeds. A failure names the command that replays its seed; {@code -Dsimulation.seed}
 * and {@code -Dsimulation.seeds} choose other seeds.
 */
@Tag("integration")
class ElectionSimulationTest {
    private static final long FIRST_SEED = Long.getLong("simulation.seed", 1);
    private static final long SEEDS = Long.getLong("simulation.seeds", 25);
    private static final long SEEDS_MORE = 2_000;
    private static final long SEEDS_LONG = 100_000;

    /** Some faults are detected in one of eighty seeds. */
    private static final long SEEDS_PER_FAULT = 300;

    /**
     * The rarest fault of a guard shows in about one of twenty seeds. Each change of the library's timing draws another
     * sample, so the bound leaves room for chance.
     */
    private static final int SEEDS_PER_DETECTION_MAX = 50;

    private static String replay(long seed, SimulatedLeases.Kind leases) {
        return "./dev seed " + (leases == SimulatedLeases.Kind.STORE ? "election " : "emulated ") + seed;
    }

    private static ElectionSimulation.Result run(long seed, SimulatedLeases.Kind leases, PlantedElectionFault fault) {
        try {
            return new ElectionSimulation(seed, leases, fault).run();
        } catch (RuntimeException | Error failure) {
            throw new AssertionError(replay(seed, leases) + " " + fault, failure);
        }
    }

    @ParameterizedTest
    @EnumSource(SimulatedLeases.Kind.class)
    void invariantsHold(SimulatedLeases.Kind leases) {
        invariantsHold(leases, FIRST_SEED, SEEDS);
    }

    @ParameterizedTest
    @EnumSource(SimulatedLeases.Kind.class)
    @Tag("long")
    void invariantsHoldForMoreSeeds(SimulatedLeases.Kind leases) {
        invariantsHold(leases, 1, SEEDS_MORE);
    }

    @ParameterizedTest
    @EnumSource(SimulatedLeases.Kind.class)
    @Tag("long")
    void invariantsHoldForManySeeds(SimulatedLeases.Kind leases) {
        invariantsHold(leases, 1_000_000, SEEDS_LONG);
    }

    private static void invariantsHold(SimulatedLeases.Kind leases, long first, long seeds) {
        List<ElectionSimulation.Result> results = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    ElectionSimulation.Result result = run(seed, leases, PlantedElectionFault.NONE);
                    assertThat(result.violation()).as(replay(seed, leases)).isNull();
                    return result;
                })
                .toList();
        long terms =
                results.stream().mapToLong(result -> result.outcome().terms()).sum();
        long acts = results.stream().mapToLong(ElectionSimulation.Result::acts).sum();
        System.out.printf("%,d seeds: %,d terms, %,d steps of work%n", seeds, terms, acts);
        // Too few events would test too little. Smaller numbers of seeds are for those who examine a failure.
        if (seeds >= 500) {
            assertThat(terms).isGreaterThan(6 * seeds);
            assertThat(results.stream()
                            .mapToLong(result -> result.outcome().pauses())
                            .sum())
                    .isGreaterThan(seeds);
            assertThat(results.stream()
                            .mapToLong(result -> result.outcome().jumps())
                            .sum())
                    .isGreaterThan(seeds / 4);
            assertThat(acts).isGreaterThan(100 * seeds);
            GuardActivity.assertEnough(
                    results.stream().map(ElectionSimulation.Result::writes).toList());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DEADLINE_FROM_THE_ANSWER, E3 E9 E1 E7",
        "KEY_ON_THE_LEASE_BEFORE, E3 E9 E1 E7",
        "LEASES_END_EARLY, E3 E1 E7 E9",
        "TOKENS_USED_AGAIN, E1",
        "RELEASED_BEFORE_DRAINED, E7 E9",
        "CALLBACKS_ON_THE_LOOP, E6",
        "GUARD_REMOVED, E2",
        "GUARD_REFUSES_THE_LARGER, E2",
        "GUARD_SEES_ONE_TOKEN, E2",
        "GUARD_COMPARES_BEFORE, E2",
        "GUARD_FORGETS_OPERATIONS, E2"
    })
    @Tag("long")
    @Tag("mistakes")
    void aPlantedFaultViolatesItsInvariant(PlantedElectionFault fault, String invariant) {
        assertViolates(SimulatedLeases.Kind.STORE, fault, invariant);
        // Hosts poll a lease now and then, and so end it later than a holder who counts a little too long.
        if (fault != PlantedElectionFault.DEADLINE_FROM_THE_ANSWER) {
            assertViolates(SimulatedLeases.Kind.HOSTS, fault, invariant);
        }
    }

    private static void assertViolates(SimulatedLeases.Kind leases, PlantedElectionFault fault, String invariant) {
        boolean ofGuard = fault.guard() != PlantedGuardFault.NONE;
        List<ElectionSimulation.Result> results = LongStream.range(0, SEEDS_PER_FAULT)
                .parallel()
                .mapToObj(seed -> run(seed, leases, fault))
                .toList();
        if (!ofGuard) {
            detections(results).assertOnly(fault + " on leases of the " + leases, invariant, 2);
            return;
        }
        for (GuardedWrites.Kind kind : GuardedWrites.Kind.values()) {
            List<ElectionSimulation.Result> ofKind = results.stream()
                    .filter(result -> result.writes().kind() == kind)
                    .toList();
            detections(ofKind)
                    .assertOnly(
                            fault + " at a " + kind, invariant, Math.max(1, ofKind.size() / SEEDS_PER_DETECTION_MAX));
        }
    }

    /** Most seeds miss the key first, so this looks at all that they violate. */
    @ParameterizedTest
    @EnumSource(SimulatedLeases.Kind.class)
    @Tag("long")
    @Tag("mistakes")
    void aKeyOnTheLeaseBeforeLeadsToTwoValidTerms(SimulatedLeases.Kind leases) {
        assertThat(LongStream.range(0, 10 * SEEDS_PER_FAULT)
                        .mapToObj(seed -> run(seed, leases, PlantedElectionFault.KEY_ON_THE_LEASE_BEFORE))
                        .anyMatch(result -> result.outcome().violations().containsKey("E9")))
                .isTrue();
    }

    private static Detections detections(List<ElectionSimulation.Result> results) {
        return new Detections(
                results.stream().map(ElectionSimulation.Result::violation).collect(Collectors.toList()));
    }

    @Test
    void everyPlantedFaultIsTested() throws Exception {
        CsvSource faults = ElectionSimulationTest.class
                .getDeclaredMethod("aPlantedFaultViolatesItsInvariant", PlantedElectionFault.class, String.class)
                .getAnnotation(CsvSource.class);
        assertThat(faults.value()).hasSize(PlantedElectionFault.values().length - 1);
    }
}
