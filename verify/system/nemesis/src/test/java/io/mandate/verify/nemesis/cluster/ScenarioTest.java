package io.mandate.verify.nemesis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The plans, which need no root. */
class ScenarioTest {
    private static List<Scenario> oneTurn(Subject subject) {
        return LongStream.range(1_000, 1_000 + Scenario.SMALL_FAULTS.size())
                .mapToObj(seed -> Scenario.of(seed, Size.SMALL, subject))
                .toList();
    }

    @Test
    void successiveSeedsHaveEachFaultAlone() {
        assertThat(oneTurn(Subject.MANDATE))
                .flatExtracting(scenario -> scenario.rounds().get(0))
                .containsExactlyInAnyOrderElementsOf(Scenario.SMALL_FAULTS);
    }

    @Test
    void everyFaultIsInSomePlan() {
        assertThat(Stream.concat(Scenario.SMALL_FAULTS.stream(), Scenario.LARGE_FAULTS.stream()))
                .contains(Fault.values());
    }

    @Test
    void any25LargePlansHaveEachOfTheirFaults() {
        for (long first = 0; first < 720; first++) {
            assertThat(LongStream.range(first, first + 25)
                            .mapToObj(seed -> Scenario.of(seed, Size.LARGE, Subject.MANDATE))
                            .flatMap(scenario -> scenario.rounds().stream().flatMap(List::stream)))
                    .containsAll(Scenario.LARGE_FAULTS);
        }
    }

    @Test
    void etcdCanHaveEveryFaultOfTheLargePlans() {
        assertThat(Scenario.LARGE_FAULTS).allMatch(Subject.ETCD::canSuffer);
    }

    @Test
    void etcdGetsOnlyWhatItCanHave() {
        assertThat(oneTurn(Subject.ETCD)).allSatisfy(scenario -> {
            assertThat(scenario.groups()).isOne();
            assertThat(scenario.rounds().stream().flatMap(List::stream))
                    .isNotEmpty()
                    .doesNotContain(Fault.CLOCK_JUMPS, Fault.ROLLING_UPGRADE);
        });
    }
}
