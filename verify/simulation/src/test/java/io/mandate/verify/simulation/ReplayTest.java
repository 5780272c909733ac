package io.mandate.verify.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.election.ElectionSimulation;
import io.mandate.verify.simulation.election.PlantedElectionFault;
import io.mandate.verify.simulation.lease.SimulatedLeases;
import io.mandate.verify.simulation.load.LoadSimulation;
import io.mandate.verify.simulation.lock.LockSimulation;
import io.mandate.verify.simulation.partition.PartitionSimulation;
import io.mandate.verify.simulation.partition.PlantedPartitionFault;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int replay(String... arguments) {
        out.reset();
        return Replay.run(
                List.of(arguments),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private List<String> lines() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    /** Without requests: their keys contain a number that grows within a JVM. */
    private List<String> events() {
        return lines().stream().filter(line -> !line.contains(" -> ")).toList();
    }

    @Test
    void oneSeedGivesOneTrace() {
        assertThat(replay("election", "4711")).isEqualTo(Replay.HELD);
        List<String> first = events();
        assertThat(first)
                .anyMatch(line -> line.contains("LEADS"))
                .last()
                .isEqualTo("election 4711: every invariant held");
        replay("election", "4711");
        assertThat(events()).isEqualTo(first);
    }

    @Test
    @Tag("long")
    void tracingChangesNothing() {
        for (long seed = 0; seed < 10; seed++) {
            for (SimulatedLeases.Kind leases : SimulatedLeases.Kind.values()) {
                assertThat(new ElectionSimulation(seed, leases, PlantedElectionFault.NONE, line -> {}).run())
                        .isEqualTo(new ElectionSimulation(seed, leases, PlantedElectionFault.NONE).run());
            }
            assertThat(new PartitionSimulation(seed, PlantedPartitionFault.NONE, line -> {}).run())
                    .isEqualTo(new PartitionSimulation(seed, PlantedPartitionFault.NONE).run());
            assertThat(new LockSimulation(seed, line -> {}).run()).isEqualTo(new LockSimulation(seed).run());
            assertThat(new LoadSimulation(seed, line -> {}).run()).isEqualTo(new LoadSimulation(seed).run());
        }
    }

    @Test
    void aViolationIsTracedWhereItHappensAndRepeatedAtTheEnd() {
        int exitCode = Replay.HELD;
        for (int seed = 0; seed < 100 && exitCode == Replay.HELD; seed++) {
            exitCode = replay("partitions", String.valueOf(seed), "no_drain");
        }
        assertThat(exitCode).isEqualTo(Replay.VIOLATED);
        assertThat(lines()).anyMatch(line -> line.contains(" ms ") && line.contains("VIOLATED P3: "));
        assertThat(lines().getLast()).startsWith("partitions ").contains(": VIOLATED at ", " ms: P3: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"election", "election x", "lease 1", "election 1 MISTAKE", "election 1 NONE 2", "load 1 NO_DRAIN"
            })
    void whatCannotBeReplayedIsRefusedInOneLine(String arguments) {
        assertThat(replay(arguments.split(" ", -1))).isEqualTo(Replay.REFUSED);
        assertThat(err.toString(StandardCharsets.UTF_8)).startsWith("dev: ").hasLineCount(1);
        assertThat(lines()).isEmpty();
    }
}
