package io.mandate.verify.simulation.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.shared.Outcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failing slots of a job over many seeds; {@code -Dsimulation.seed} chooses others. */
@Tag("integration")
class AttemptSimulationTest {
    private static final long SEEDS = 20;

    @Test
    void anOperatorWhoKeepsRequestingACrashingRunMayDelayTheSchedule() {
        assertThat(new AttemptSimulation(3765).run().outcome().violation()).isNull();
    }

    @Test
    void invariantsHold() {
        long first = Long.getLong("simulation.seed", 1);
        Map<String, Long> counts = new ConcurrentHashMap<>();
        LongStream.range(first, first + SEEDS).parallel().forEach(seed -> {
            Outcome outcome = new AttemptSimulation(seed).run().outcome();
            assertThat(outcome.violation()).as("./dev seed attempts %d", seed).isNull();
            outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        });
        // Too few events would test too little.
        assertThat(List.of(
                        "attempts in an outage",
                        "attempts held up",
                        "crashes",
                        "deployments",
                        "late inputs read",
                        "requested slots committed",
                        "retries by the operator",
                        "slots given up"))
                .allSatisfy(what ->
                        assertThat(counts.getOrDefault(what, 0L)).as(what).isGreaterThan(SEEDS / 5));
    }
}
