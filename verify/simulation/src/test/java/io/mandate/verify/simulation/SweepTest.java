package io.mandate.verify.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.store.Excuse;
import io.mandate.verify.simulation.store.Profile;
import io.mandate.verify.simulation.store.StoreSimulation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;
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
    @Tag("slow")
    void eachKindHasALineOfTotals() {
        assertThat(sweep("all 7 2")).isEqualTo(Replay.HELD);
        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .filteredOn(line -> !line.startsWith(" "))
                .hasSize(SeededKind.ofTheLibrary().size())
                .allMatch(line -> line.contains(": 2 seeds from 7, ") && line.contains(" 0 seeds violated"));
    }

    @Test
    void aViolationIsPrintedWithTheCommandThatReplaysIt() {
        assertThat(sweep("partitions 5 2 REGISTRATION_WITHOUT_LEASE")).isEqualTo(Replay.VIOLATED);
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("P4 in 2 seeds, first [5, 6]", "./dev seed partitions 5 REGISTRATION_WITHOUT_LEASE: at ");
    }

    @Test
    @Tag("slow")
    void seedsOfTheServerCountTheFaultsThatTookEffect() {
        assertThat(sweep("store 1 30 damage")).isEqualTo(Replay.HELD);
        assertThat(sweep("raft 1 10")).isEqualTo(Replay.HELD);
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("store: 6 seeds from 1, ", " replaced disks", "raft: 10 seeds from 1, ", " crashes")
                .doesNotContain("hung disks");
    }

    @Test
    @Tag("slow")
    void excusedSeedsAreCountedApartByTheirExcuse() {
        long seed = LongStream.range(1, 1_000)
                .filter(number -> Profile.of(number) == Profile.MISHAPS)
                .filter(number -> new StoreSimulation(number).run().excused().containsKey(Excuse.NO_COPY))
                .findFirst()
                .orElseThrow();

        assertThat(sweep("store " + seed + " 1")).isEqualTo(Replay.HELD);
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains(
                        " 0 seeds clean, 1 seeds excused, 0 seeds violated",
                        "excused by writes that no volume had: 1 seeds, first [" + seed + "]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "all 1",
                "lease 1 1",
                "raft 1 1 DAMAGE",
                "store 1 1 NO_DRAIN",
                "load x 1",
                "load 1 0",
                "load 1 1 NO_DRAIN"
            })
    void whatCannotBeRunIsRefusedInOneLine(String arguments) {
        assertThat(sweep(arguments)).isEqualTo(Replay.REFUSED);
        assertThat(printed.toString(StandardCharsets.UTF_8)).startsWith("dev: ").hasLineCount(1);
    }
}
