package io.mandate.verify.simulation.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs over many seeds; {@code -Dsimulation.seed} and {@code -Dschedules.seeds} choose others. */
@Tag("integration")
class ScheduleSimulationTest {
    @Test
    void invariantsHold() {
        invariantsHold(Long.getLong("simulation.seed", 1), Long.getLong("schedules.seeds", 120));
    }

    @Test
    @Tag("long")
    void invariantsHoldForMoreSeeds() {
        invariantsHold(1, 1_200);
    }

    @Test
    @Tag("long")
    void invariantsHoldForManySeeds() {
        invariantsHold(1_000_000, 100_000);
    }

    private static void invariantsHold(long first, long seeds) {
        List<ScheduleSimulation.Result> results = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    ScheduleSimulation.Result result = new ScheduleSimulation(seed).run();
                    assertThat(result.violation())
                            .as("./dev seed schedules %d", seed)
                            .isNull();
                    return result;
                })
                .toList();
        long runs = results.stream().mapToLong(ScheduleSimulation.Result::runs).sum();
        long skips =
                results.stream().mapToLong(ScheduleSimulation.Result::skips).sum();
        long handOverRequests = results.stream()
                .mapToLong(ScheduleSimulation.Result::handOverRequests)
                .sum();
        System.out.printf(
                "%,d seeds: %,d slots run, %,d skips logged, %,d hand-overs requested%n",
                seeds, runs, skips, handOverRequests);
        // Too few events would test too little. Smaller numbers of seeds are for those who examine a failure.
        if (seeds >= 120) {
            assertThat(runs).isGreaterThan(10 * seeds);
            assertThat(Math.min(skips, handOverRequests)).isGreaterThan(seeds / 5);
        }
    }
}
