package io.mandate.verify.nemesis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The plans, which need no root. */
class ScenarioTest {
    private static List<Scenario> oneTurn(Subject subject) {
        return LongStream.range(1_000, 1_000 + Fault.values().length)
                .mapToObj(seed -> Scenario.of(seed, subject))
                .toList();
    }

    @Test
    void successiveSeedsHaveEachFaultAlone() {
        assertThat(oneTurn(Subject.MANDATE))
                .flatExtracting(scenario -> scenario.rounds().get(0))
                .containsExactlyInAnyOrder(Fault.values());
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
