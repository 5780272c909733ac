package io.mandate.verify.simulation.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.guard.GuardActivity;
import io.mandate.verify.simulation.partition.PartitionSimulation.Result;
import io.mandate.verify.simulation.shared.Detections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The invariants E2, E9 and P1 to P4 over many seeds. A failure names the command that replays its seed;
 * {@code -Dsimulation.seed} and {@code -Dpartitions.seeds} choose other seeds.
 */
@Tag("integration")
class PartitionSimulationTest {
    private static final long FIRST_SEED = Long.getLong("simulation.seed", 1);
    private static final long SEEDS = Long.getLong("partitions.seeds", 20);
    private static final long SEEDS_MORE = 500;
    private static final long SEEDS_LONG = 100_000;
    private static final long SEEDS_PER_FAULT = 150;

    private static Result run(long seed, PlantedPartitionFault fault) {
        try {
            return new PartitionSimulation(seed, fault).run();
        } catch (RuntimeException | Error failure) {
            throw new AssertionError("./dev seed partitions " + seed + " " + fault, failure);
        }
    }

    private static long sum(List<Result> results, ToLongFunction<Result> what) {
        return results.stream().mapToLong(what).sum();
    }

    private static void invariantsHold(long first, long seeds) {
        List<Result> results = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    Result result = run(seed, PlantedPartitionFault.NONE);
                    assertThat(result.violation())
                            .as("./dev seed partitions %d", seed)
                            .isNull();
                    return result;
                })
                .toList();
        TreeMap<String, Long> fired = new TreeMap<>();
        results.forEach(result -> result.fired().forEach((what, times) -> fired.merge(what, times, Long::sum)));
        long terms = sum(results, result -> result.outcome().terms());
        long moves = sum(results, Result::moves);
        long acts = sum(results, Result::acts);
        long longest = results.stream().mapToLong(Result::convergedMillis).max().orElseThrow();
        System.out.printf(
                "%,d seeds from %d: %,d terms, %,d plans, %,d moves, %,d steps of work, %,d requests, "
                        + "converged within %,d ms; %s%n",
                seeds,
                first,
                terms,
                sum(results, Result::plans),
                moves,
                acts,
                sum(results, Result::requests),
                longest,
                fired);
        // Too few events would test too little. Smaller numbers of seeds are for those who examine a failure.
        if (seeds >= 500) {
            assertThat(terms).isGreaterThan(20 * seeds);
            assertThat(sum(results, result -> result.outcome().pauses())).isGreaterThan(seeds);
            assertThat(moves).isGreaterThan(10 * seeds);
            assertThat(acts).isGreaterThan(200 * seeds);
            // P4: requests to enter and leave the queue, to read it, the members and the plan, and to renew.
            assertThat(sum(results, Result::requests)).isLessThan(30 * terms);
            GuardActivity.assertEnough(results.stream().map(Result::writes).toList());
            assertThat(fired)
                    .containsOnlyKeys(
                            "clocks set",
                            "joins",
                            "kills",
                            "leaves",
                            "network partitions",
                            "operators",
                            "pauses",
                            "requests without an answer",
                            "restarts of all members",
                            "returns",
                            "store away",
                            "watches lost",
                            "watches stalled",
                            "work that failed");
            assertThat(fired.values()).allSatisfy(times -> assertThat(times).isGreaterThan(seeds / 20));
        }
    }

    @Test
    void invariantsHold() {
        invariantsHold(FIRST_SEED, SEEDS);
    }

    @Test
    @Tag("long")
    void invariantsHoldForMoreSeeds() {
        invariantsHold(1, SEEDS_MORE);
    }

    @Test
    @Tag("long")
    void invariantsHoldForManySeeds() {
        invariantsHold(1_000_000, SEEDS_LONG);
    }

    @ParameterizedTest
    @CsvSource({
        "NO_DRAIN, P3",
        "RELEASED_BEFORE_RETURNED, E9 P1",
        "MEMBERS_READ_BEFORE_THE_PLAN, P2",
        "PLAN_WITHOUT_COMPARE, P2",
        "REGISTRATION_WITHOUT_LEASE, P4",
        "GUARD_REMOVED, E2",
        "GUARD_REFUSES_THE_LARGER, E2",
        "GUARD_SEES_ONE_TOKEN, E2",
        "GUARD_COMPARES_BEFORE, E2",
        "GUARD_FORGETS_OPERATIONS, E2"
    })
    @Tag("long")
    @Tag("mistakes")
    void aPlantedFaultViolatesItsInvariant(PlantedPartitionFault fault, String invariant) {
        List<String> violations = LongStream.range(0, SEEDS_PER_FAULT)
                .parallel()
                .mapToObj(seed -> run(seed, fault).violation())
                .collect(Collectors.toList());
        new Detections(violations).assertOnly(fault.toString(), invariant, 2);
    }

    @Test
    void everyPlantedFaultIsTested() throws Exception {
        CsvSource faults = PartitionSimulationTest.class
                .getDeclaredMethod("aPlantedFaultViolatesItsInvariant", PlantedPartitionFault.class, String.class)
                .getAnnotation(CsvSource.class);
        assertThat(faults.value()).hasSize(PlantedPartitionFault.values().length - 1);
    }
}
