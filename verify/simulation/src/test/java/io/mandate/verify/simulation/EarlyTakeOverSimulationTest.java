package io.mandate.verify.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.lease.EarlyTakeOvers;
import io.mandate.verify.simulation.lease.KeptConnections;
import io.mandate.verify.simulation.shared.Trace;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Elections and partitions with {@link EarlyTakeOvers}. A failure names the command that replays its seed. */
@Tag("slow")
class EarlyTakeOverSimulationTest {
    /** A search ends with the first seed that detects the mistake. */
    private static final long SEEDS_MAX = 2_000;

    /** For a {@link MutatedSimulation}. */
    record Emulated(long seed) {
        SeededKind.Run run() {
            return SeededKind.EARLY_EMULATED.run(seed, "NONE", Trace.OFF);
        }
    }

    /** Take-overs and overlaps are rare on emulated leases, so that range is one with several of each. */
    @ParameterizedTest
    @CsvSource({"EARLY_ELECTION, 1, 25", "EARLY_EMULATED, 72, 25", "EARLY_PARTITIONS, 1, 10"})
    void invariantsHoldAlthoughTermsOverlap(SeededKind kind, long first, long seeds) {
        invariantsHold(kind, first, seeds);
    }

    @ParameterizedTest
    @CsvSource({"EARLY_ELECTION, 100", "EARLY_EMULATED, 200", "EARLY_PARTITIONS, 50"})
    @Tag("long")
    void invariantsHoldForMoreSeeds(SeededKind kind, long seeds) {
        invariantsHold(kind, 1, seeds);
    }

    @ParameterizedTest
    @CsvSource({"EARLY_ELECTION, 100000", "EARLY_EMULATED, 50000", "EARLY_PARTITIONS, 20000"})
    @Tag("long")
    void invariantsHoldForManySeeds(SeededKind kind, long seeds) {
        invariantsHold(kind, 1_000_000, seeds);
    }

    private static void invariantsHold(SeededKind kind, long first, long seeds) {
        Map<String, Long> counts = new TreeMap<>();
        for (long seed = first; seed < first + seeds; seed++) {
            SeededKind.Run outcome = kind.run(seed, "NONE", Trace.OFF);
            assertThat(outcome.violation()).as("./dev seed %s %d", kind, seed).isNull();
            outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        }
        System.out.printf("%s, %,d seeds: %s%n", kind, seeds, counts);
        assertThat(counts.get(EarlyTakeOvers.STALE_WRITES)).isZero();
        assertThat(counts.get(EarlyTakeOvers.TAKE_OVERS)).isPositive();
        // The rebalance delay makes overlaps of partitions too rare to demand them.
        if (kind != SeededKind.EARLY_PARTITIONS) {
            assertThat(counts.get(EarlyTakeOvers.OVERLAPS)).isPositive();
        }
    }

    @Test
    @Tag("long")
    @Tag("mistakes")
    void staleWritesAreCountedWithoutTheGuard() {
        assertThat(LongStream.rangeClosed(1, SEEDS_MAX)
                        .mapToObj(seed -> SeededKind.EARLY_ELECTION.run(seed, "GUARD_REMOVED", Trace.OFF))
                        .anyMatch(outcome -> outcome.counts().getOrDefault(EarlyTakeOvers.STALE_WRITES, 0L) > 0))
                .isTrue();
    }

    @Test
    @Tag("long")
    @Tag("mistakes")
    void aRestartOfTheStoreExcusesNoEarlyEnd() {
        MutatedSimulation simulation = new MutatedSimulation(
                Emulated.class, KeptConnections.class.getName(), "isOfThisIncarnation", Mistakes.AlwaysTrue.class);
        assertThat(LongStream.rangeClosed(1, SEEDS_MAX)
                        .anyMatch(seed ->
                                simulation.run(seed).filter("E3"::equals).isPresent()))
                .isTrue();
    }
}
