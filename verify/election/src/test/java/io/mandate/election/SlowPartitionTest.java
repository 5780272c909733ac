package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SlowPartitionTest {
    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    @Test
    void aRunThatHasBecomeSlowGivesUpItsPlace() {
        List<String> steps = new ArrayList<>();
        fleet.join("only")
                .schedule(Schedule.fixedRate(Duration.ofSeconds(1_000)))
                .name("mail")
                .partitions(2)
                .partitionsAtOnce(1)
                .startRuns(run -> {
                    steps.add("began");
                    if (steps.size() == 3) {
                        fleet.process("only").stallHere(Duration.ofSeconds(50).toNanos());
                        steps.add("healthy so far");
                        fleet.process("only").stallHere(Duration.ofSeconds(20).toNanos());
                        steps.add("returns");
                    }
                });

        fleet.runUntil(2_500);

        assertThat(steps).startsWith("began", "began", "began", "healthy so far", "began", "returns");
    }
}
