package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The history of a job through changes of its leader, in virtual time. */
class JobHistoryTest {
    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private Election failingInSecondTwo(String name) {
        Election election = fleet.join(name);
        election.schedule(VirtualFleet.SECONDLY).name("bill").start((term, slot) -> {
            if (slot.equals(VirtualFleet.START.plusSeconds(2))) {
                throw new IOException("no route");
            }
        });
        return election;
    }

    private void assertKeepsTheFailure(Election reader, String leader) {
        List<NumberedRun> runs = fleet.soon(reader.jobs().history("bill"));

        assertThat(runs).hasSize(31);
        assertThat(runs.get(0).run().candidate()).isEqualTo(leader);
        assertThat(runs.get(30).number()).isEqualTo(2);
        assertThat(runs.get(30).run())
                .extracting(JobRun::slot, JobRun::candidate, JobRun::result, JobRun::failure)
                .containsExactly(
                        VirtualFleet.START.plusSeconds(2), "a", JobRun.Result.FAILED, "java.io.IOException: no route");
    }

    @Test
    void aFailureOutlastsItsLeaderAPauseAndAnHourOfRuns() {
        Election first = failingInSecondTwo("a");
        fleet.runUntil(10);
        Election second = failingInSecondTwo("b");
        fleet.soon(first.jobs().pause("bill"));
        fleet.soon(first.closeAsync());
        fleet.soon(second.jobs().resume("bill"));
        fleet.runUntil(3_600);

        assertKeepsTheFailure(second, "b");
    }
}
