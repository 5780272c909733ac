package io.mandate.verify.simulation.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short-lived processes over many seeds; {@code -Dsimulation.seed} and {@code -Dlocks.seeds} choose others. */
@Tag("integration")
class LockSimulationTest {
    @Test
    void invariantsHold() {
        invariantsHold(Long.getLong("simulation.seed", 1), Long.getLong("locks.seeds", 50));
    }

    @Test
    @Tag("long")
    void invariantsHoldForMoreSeeds() {
        invariantsHold(1, 1_000);
    }

    @Test
    @Tag("long")
    void invariantsHoldForManySeeds() {
        invariantsHold(1_000_000, 100_000);
    }

    private static void invariantsHold(long first, long seeds) {
        List<LockSimulation.Result> results = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    LockSimulation.Result result = new LockSimulation(seed).run();
                    assertThat(result.violation())
                            .as("./dev seed locks %d", seed)
                            .isNull();
                    return result;
                })
                .toList();
        long taken = results.stream()
                .mapToLong(LockSimulation.Result::takenFromTheDead)
                .sum();
        long pauses =
                results.stream().mapToLong(result -> result.outcome().pauses()).sum();
        System.out.printf("%,d seeds: %,d true answers after a death, %,d pauses inside tasks%n", seeds, taken, pauses);
        // Too few events would test too little. Smaller numbers of seeds are for those who examine a failure.
        if (seeds >= 500) {
            assertThat(taken).isGreaterThan(seeds / 2);
            assertThat(pauses).isGreaterThan(seeds / 2);
        }
    }
}
