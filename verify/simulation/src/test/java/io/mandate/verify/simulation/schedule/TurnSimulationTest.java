package io.mandate.verify.simulation.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.shared.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs that wait for each other at one pool, over many seeds; {@code -Dsimulation.seed} chooses others. */
@Tag("integration")
class TurnSimulationTest {
    private static final long SEEDS = 300;

    @Test
    void invariantsHold() {
        long first = Long.getLong("simulation.seed", 1);
        Map<String, Long> counts = new HashMap<>();
        for (long seed = first; seed < first + SEEDS; seed++) {
            Outcome outcome = new TurnSimulation(seed).run().outcome();
            assertThat(outcome.violation()).as("./dev seed turns %d", seed).isNull();
            outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        }
        // Too few events would test too little.
        assertThat(List.of(
                        "advice GO_BESIDE",
                        "advice LOOK",
                        "advice WARN",
                        "turns for a known lock",
                        "deadlocks beyond the pool"))
                .allSatisfy(what ->
                        assertThat(counts.getOrDefault(what, 0L)).as(what).isGreaterThan(SEEDS / 30));
    }
}
