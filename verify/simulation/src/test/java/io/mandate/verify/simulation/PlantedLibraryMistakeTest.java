package io.mandate.verify.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class PlantedLibraryMistakeTest {
    /** The search ends with the first seed that detects a mistake; the rarest shows in one of some tens. */
    private static final long SEEDS_MAX = 2_000;

    @ParameterizedTest
    @EnumSource(PlantedLibraryMistake.class)
    @Tag("mistakes")
    void aMistakeViolatesItsInvariantInSomeSeedsAndNotInAll(PlantedLibraryMistake mistake) {
        MutatedSimulation simulation = mistake.simulation();
        OptionalLong detected = LongStream.rangeClosed(1, SEEDS_MAX)
                .filter(seed ->
                        simulation.run(seed).filter(mistake.violated::equals).isPresent())
                .findFirst();
        System.out.printf("%s: %s in seed %s%n", mistake, mistake.violated, detected);
        assertThat(detected).isPresent();
        // A mistake that no longer fits the code would throw in every seed.
        assertThat(LongStream.rangeClosed(1, 100)
                        .anyMatch(seed -> simulation.run(seed).isEmpty()))
                .isTrue();
    }
}
