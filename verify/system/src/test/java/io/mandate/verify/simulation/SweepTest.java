package io.mandate.verify.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SweepTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private int sweep(String arguments) {
        PrintStream both = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return Sweep.run(List.of(arguments.split(" ", -1)), both, both);
    }

    @Test
    @Tag("servers")
    void eachKindHasALineOfTotals() {
        assertThat(sweep("all 7 2")).isEqualTo(Replay.HELD);
        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .hasSize(SeededKind.values().length)
                .allMatch(line -> line.contains(": 2 seeds from 7, ") && line.contains(" 0 seeds violated"));
    }

    @Test
    void aViolationIsPrintedWithTheCommandThatReplaysIt() {
        assertThat(sweep("partitions 5 2 REGISTRATION_WITHOUT_LEASE")).isEqualTo(Replay.VIOLATED);
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("P4 in 2 seeds, first [5, 6]", "./dev seed partitions 5 REGISTRATION_WITHOUT_LEASE: at ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"all 1", "raft 1 1", "load x 1", "load 1 0", "load 1 1 NO_DRAIN"})
    void whatCannotBeRunIsRefusedInOneLine(String arguments) {
        assertThat(sweep(arguments)).isEqualTo(Replay.REFUSED);
        assertThat(printed.toString(StandardCharsets.UTF_8)).startsWith("dev: ").hasLineCount(1);
    }
}
