package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.shared.JobForm;
import io.mandate.election.store.RefusedRequestException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a job's record knows of its form keeps slots from being repeated or lost, in virtual time. */
class JobFormsTest {
    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final Jobs jobs = fleet.join("operator").jobs();

    private final class Work implements RunWork, JobForm.Declared {
        private final JobForm form;
        private final boolean fails;

        Work(JobForm form, boolean fails) {
            this.form = form;
            this.fails = fails;
        }

        @Override
        public JobForm form() {
            return form;
        }

        @Override
        public void run(Run run) throws Exception {
            fleet.slowWork("job", Duration.ZERO).run(run.term(), run.slot());
            if (fails) {
                throw new IllegalStateException("half of the customers are billed");
            }
        }
    }

    private Election deploy(String instance, JobForm form, boolean fails) {
        Election election = fleet.join(instance);
        election.schedule(Schedule.fixedRate(Duration.ofSeconds(100)))
                .name("job")
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(new Work(form, fails));
        return election;
    }

    @ParameterizedTest
    @CsvSource({
        "OWN_TRANSACTIONS, ONE_TRANSACTION, 0",
        "PIECES, ONE_TRANSACTION, 0",
        "PIECES, PIECES, 1",
        "UNKNOWN, PIECES, 1"
    })
    void aSlotThatAnotherFormHasBegunIsGivenUp(JobForm before, JobForm after, int repetitions) {
        Election old = deploy("old", before, true);
        fleet.runUntil(101);
        fleet.soon(old.closeAsync());
        int attempts = fleet.slotsOf("job").size();
        deploy("new", after, false);
        fleet.runUntil(205);

        assertThat(fleet.slotsOf("job")).hasSize(attempts + repetitions + 1).endsWith(200L);
        assertThat(fleet.soon(jobs.unfinished("job")).slots()).hasSize(1 - repetitions);
    }

    @Test
    void anExactlyOnceJobIsToldWhatToDoWithTheSlotsOfItsPause() {
        deploy("only", JobForm.ONE_TRANSACTION, false);
        fleet.runUntil(110);
        fleet.soon(jobs.pause("job"));
        fleet.runUntil(150);
        fleet.soon(jobs.resume("job"));
        fleet.soon(jobs.pause("job"));
        fleet.runUntil(250);

        CompletableFuture<JobStatus> plain = jobs.resume("job");
        fleet.runUntil(255);
        assertThat(plain.exceptionNow())
                .isInstanceOf(RefusedRequestException.class)
                .hasMessageContaining("--skip");
        fleet.soon(jobs.resumeAndSkip("job"));
        fleet.runUntil(305);

        assertThat(fleet.slotsOf("job")).containsExactly(100L, 300L);
    }
}
