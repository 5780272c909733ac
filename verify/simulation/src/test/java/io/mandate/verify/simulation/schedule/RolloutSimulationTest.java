package io.mandate.verify.simulation.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.shared.Outcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deployments of a job over many seeds; {@code -Dsimulation.seed} chooses others. */
@Tag("slow")
class RolloutSimulationTest {
    @Test
    void invariantsHold() {
        invariantsHold(Long.getLong("simulation.seed", 1), 300);
    }

    @Test
    @Tag("long")
    void invariantsHoldForManySeeds() {
        invariantsHold(1_000_000, 100_000);
    }

    /** In this seed the leader's clock is ahead, and reaches a slot just before the job is resumed. */
    @Test
    void aPauseIsJudgedByTheClockOfTheLeader() {
        assertThat(new RolloutSimulation(1_022_901).run().violation()).isNull();
    }

    private static void invariantsHold(long first, long seeds) {
        Map<String, Long> counts = new ConcurrentHashMap<>();
        LongStream.range(first, first + seeds).parallel().forEach(seed -> {
            Outcome outcome = new RolloutSimulation(seed).run().outcome();
            assertThat(outcome.violation()).as("./dev seed rollouts %d", seed).isNull();
            outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
            counts.merge("terms", outcome.terms(), Long::sum);
        });
        // Too few events would test too little.
        assertThat(List.of(
                        "terms",
                        "changed schedules",
                        "rollbacks",
                        "pauses",
                        "runs ended by their time limit",
                        "runs ended by a hand-over"))
                .allSatisfy(what ->
                        assertThat(counts.getOrDefault(what, 0L)).as(what).isGreaterThan(seeds / 50));
    }
}
