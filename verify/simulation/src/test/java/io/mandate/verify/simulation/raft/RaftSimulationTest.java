package io.mandate.verify.simulation.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.MutatedSimulation;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The guarantees of Raft over many seeds, and what each rule of the core is for: without it, a guarantee is broken. A
 * failure names the command that replays its seed.
 */
@Tag("integration")
class RaftSimulationTest {
    private static final long FIRST_SEED = Long.getLong("simulation.seed", 1);
    private static final long SEEDS = Long.getLong("simulation.seeds", 60);
    private static final long SEEDS_MORE = 2_000;
    private static final long SEEDS_LONG = 500_000;
    private static final long SEEDS_PER_MISTAKE = 10_000;

    @Test
    void guaranteesHold() {
        guaranteesHold(FIRST_SEED, SEEDS);
    }

    @Test
    void deposedLeaderMayAskAMemberWhoseLogWasReplaced() {
        assertThat(run(1_165_190).violation()).isNull();
    }

    @Test
    void memberThatRegainsAReplacedEntryMayRecover() {
        assertThat(run(1_329_459).violation()).isNull();
    }

    @Test
    void lostTailDoesNotUndoAnOlderImage() {
        assertThat(run(1_053_354).violation()).isNull();
    }

    @Test
    @Tag("long")
    void guaranteesHoldForMoreSeeds() {
        guaranteesHold(1, SEEDS_MORE);
    }

    @Test
    @Tag("long")
    void guaranteesHoldForManySeeds() {
        guaranteesHold(1_000_000, SEEDS_LONG);
    }

    private static void guaranteesHold(long first, long seeds) {
        long[] totals = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    RaftSimulation.Result result = run(seed);
                    assertThat(result.violation()).as("./dev seed raft " + seed).isNull();
                    return new long[] {result.changes(), result.terms()};
                })
                .reduce(new long[2], (one, other) -> new long[] {one[0] + other[0], one[1] + other[1]});
        System.out.printf("%,d seeds: %,d changes, %,d terms%n", seeds, totals[0], totals[1]);
        assertThat(totals[0]).as("changes").isGreaterThan(100 * seeds);
        assertThat(totals[1]).as("terms").isGreaterThan(2 * seeds);
    }

    private static RaftSimulation.Result run(long seed) {
        try {
            return new RaftSimulation(seed).run();
        } catch (RuntimeException | Error failure) {
            throw new AssertionError("./dev seed raft " + seed, failure);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("mistakes")
    void eachMistakeBreaksItsGuarantee(PlantedRaftMistake mistake) {
        MutatedSimulation simulation = mistake.simulation();
        if (!simulation.run(mistake.knownSeed).orElse("").matches(mistake.violated)) {
            search(mistake, simulation);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void eachMistakeIsFoundFromTheFirstSeed(PlantedRaftMistake mistake) {
        search(mistake, mistake.simulation());
    }

    private static void search(PlantedRaftMistake mistake, MutatedSimulation simulation) {
        String broken = "";
        long seed = 0;
        while (!broken.matches(mistake.violated)) {
            assertThat(seed)
                    .as("seeds that violate none of " + mistake.violated)
                    .isLessThan(SEEDS_PER_MISTAKE);
            broken = simulation.run(++seed).orElse("");
        }
        System.out.printf("%s: seed %,d violates %s%n", mistake, seed, broken);
    }
}
