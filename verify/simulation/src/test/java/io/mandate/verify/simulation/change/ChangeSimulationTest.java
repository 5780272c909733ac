package io.mandate.verify.simulation.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.shared.Outcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes over many seeds; {@code -Dsimulation.seed} chooses others. */
@Tag("slow")
class ChangeSimulationTest {
    @Test
    void invariantsHold() {
        invariantsHold(Long.getLong("simulation.seed", 1), 200);
    }

    @Test
    @Tag("long")
    void invariantsHoldForManySeeds() {
        invariantsHold(1_000_000, 50_000);
    }

    /**
     * In this seed the last write of a move takes effect while the next try copies the jobs, and that try is killed.
     */
    @Test
    void aLateWriteOfAMoveLeavesNoJobLocked() {
        assertThat(new ChangeSimulation(3_840).run().violation()).isNull();
    }

    /** In this seed the store is emptied, and an instance of an earlier deployment then makes its move again. */
    @Test
    void aMoveThatTheStoreHasForgottenMayChangeTheWriter() {
        assertThat(new ChangeSimulation(1_805).run().violation()).isNull();
    }

    @Test
    void oneSeedGivesOneResultWithAndWithoutATrace() {
        for (long seed = 1; seed <= 5; seed++) {
            assertThat(new ChangeSimulation(seed, line -> {}).run()).isEqualTo(new ChangeSimulation(seed).run());
        }
    }

    private static void invariantsHold(long first, long seeds) {
        List<Outcome> outcomes = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    Outcome outcome = new ChangeSimulation(seed).run().outcome();
                    assertThat(outcome.violation())
                            .as("./dev seed changes %d", seed)
                            .isNull();
                    return outcome;
                })
                .toList();
        Map<String, Long> counts = new TreeMap<>();
        outcomes.forEach(outcome -> outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum)));
        System.out.printf("%,d seeds: %s%n", seeds, counts);
        // Too few events would test too little.
        assertThat(List.of(
                        "moves",
                        "crashes within a move",
                        "deployments without a move",
                        "restarts of an old deployment",
                        "abandoned stores",
                        "emptied stores",
                        "restored stores",
                        "failovers that lose writes",
                        "refused terms"))
                .allSatisfy(what ->
                        assertThat(counts.getOrDefault(what, 0L)).as(what).isGreaterThan(seeds / 20));
    }
}
