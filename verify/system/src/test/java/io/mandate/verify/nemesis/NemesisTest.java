package io.mandate.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plans and the verdicts, which need no root. */
class NemesisTest {
    private static final Outcome PASSED = new Outcome(List.of(Fault.BRIDGE), 3, 2, 1, List.of(), List.of());
    private static final Outcome VOID = new Outcome(List.of(), 3, 2, 1, List.of(), List.of("BRIDGE did not fire"));
    private static final Outcome FAILED = new Outcome(
            List.of(Fault.PAUSE, Fault.PAUSE), 3, 2, 1, List.of("STALE_READ: of key 1"), List.of("too few writes"));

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

    @Test
    void aVoidScenarioIsNotGreenAndAFindingOutweighsIt() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

        assertThat(Nemesis.printTotals(List.of(PASSED, PASSED), nowhere)).isZero();
        assertThat(Nemesis.printTotals(List.of(PASSED, VOID), nowhere)).isEqualTo(3);
        assertThat(Nemesis.printTotals(List.of(PASSED, VOID, FAILED), nowhere)).isEqualTo(1);
    }

    @Test
    void anOutcomeIsReadAsItWasWritten(@TempDir Path directory) throws IOException {
        FAILED.write(directory.resolve("outcome.txt"));

        assertThat(Outcome.read(directory.resolve("outcome.txt"))).isEqualTo(FAILED);
    }
}
