package io.mandate.verify.simulation.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.shared.Outcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job's partitions and changes of their count over many seeds; {@code -Dsimulation.seed} chooses others. */
@Tag("integration")
class ShareSimulationTest {
    private static final long SEEDS = 20;

    @Test
    void invariantsHold() {
        long first = Long.getLong("simulation.seed", 1);
        Map<String, Long> counts = new ConcurrentHashMap<>();
        LongStream.range(first, first + SEEDS).parallel().forEach(seed -> {
            Outcome outcome = new ShareSimulation(seed).run().outcome();
            assertThat(outcome.violation()).as("./dev seed shares %d", seed).isNull();
            outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        });
        // Too few events would test too little.
        assertThat(List.of(
                        "catch up",
                        "changes of the count",
                        "crashes",
                        "dismiss all",
                        "forget",
                        "freezes",
                        "intruders",
                        "refused starts",
                        "retry",
                        "rollbacks",
                        "run now"))
                .allSatisfy(what ->
                        assertThat(counts.getOrDefault(what, 0L)).as(what).isGreaterThan(SEEDS / 5));
    }

    /** In seed 2524 an instance starts while the job is being forgotten. In the others, one sleeps through that. */
    @Test
    void forgettingAJobLetsNoSlotRunAgain() {
        LongStream.of(2524, 2632, 2710, 3326)
                .forEach(seed -> assertThat(
                                new ShareSimulation(seed).run().outcome().violation())
                        .as("./dev seed shares %d", seed)
                        .isNull());
    }
}
