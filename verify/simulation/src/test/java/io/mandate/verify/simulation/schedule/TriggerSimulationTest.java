package io.mandate.verify.simulation.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs with a framework's triggers over many seeds; {@code -Dsimulation.seed} chooses others. */
@Tag("integration")
class TriggerSimulationTest {
    private static final long SEEDS = 30;

    @Test
    void invariantsHold() {
        long first = Long.getLong("simulation.seed", 1);
        Map<String, Long> counts = new ConcurrentHashMap<>();
        LongStream.range(first, first + SEEDS).parallel().forEach(seed -> {
            Outcome outcome = new TriggerSimulation(seed, Trace.OFF).run();
            assertThat(outcome.violation()).as("./dev seed triggers %d", seed).isNull();
            outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        });
        assertThat(counts).containsKeys("interruptions", "long runs", "pauses");
    }
}
