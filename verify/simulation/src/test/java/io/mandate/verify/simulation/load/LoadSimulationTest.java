package io.mandate.verify.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recovery under load over many seeds; {@code -Dsimulation.seed} and {@code -Dload.seeds} choose others. */
@Tag("integration")
class LoadSimulationTest {
    @Test
    void invariantsHold() {
        invariantsHold(Long.getLong("simulation.seed", 1), Long.getLong("load.seeds", 15));
    }

    @Test
    @Tag("long")
    void invariantsHoldForMoreSeeds() {
        invariantsHold(1, 500);
    }

    @Test
    @Tag("long")
    void invariantsHoldForManySeeds() {
        invariantsHold(1_000_000, 100_000);
    }

    private static void invariantsHold(long first, long seeds) {
        List<LoadSimulation.Result> results = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    LoadSimulation.Result result = new LoadSimulation(seed).run();
                    assertThat(result.violation())
                            .as("./dev seed load %d", seed)
                            .isNull();
                    return result;
                })
                .toList();
        List<LoadSimulation.Result> recovered =
                results.stream().filter(result -> result.usedOfAllowed() > 0).toList();
        long tight = recovered.stream()
                .filter(result -> result.headroom() <= LoadPlan.HEADROOM_MIN)
                .count();
        double longest = results.stream()
                .mapToDouble(LoadSimulation.Result::usedOfAllowed)
                .max()
                .orElseThrow();
        System.out.printf(
                "%,d seeds: %,d recoveries, %,d with the least headroom; the slowest took %.0f %% of its time%n",
                seeds, recovered.size(), tight, 100 * longest);
        // Too few events would test too little. Smaller numbers of seeds are for those who examine a failure.
        if (seeds >= 500) {
            assertThat(recovered).hasSizeGreaterThan((int) (seeds / 2));
            assertThat(tight).isGreaterThan(seeds / 200);
        }
    }
}
