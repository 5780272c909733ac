package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.Schedule;
import java.time.Duration;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link StoreConformance} that schedules a job through one connection, and then lists, pauses, runs and
 * forgets it through another.
 */
abstract class JobConformance extends PartitionConformance {
    private static final String JOB = "März: =all";

    @Test
    void aJobIsListedPausedRunAndForgottenByAnotherClient() {
        Jobs jobs = Jobs.of(other, prefix + "shop");
        try (Election election = Election.on(store)
                .name(prefix + "shop")
                .ttl(Duration.ofMillis(longTtlMillis()))
                .join()) {
            election.schedule(Schedule.fixedDelay(Duration.ofDays(1))).name(JOB).start((term, slot) -> {});
            eventually("the job is listed", () -> !get(jobs.list()).isEmpty());

            get(jobs.pause(JOB));
            get(jobs.runNow(JOB));

            eventually(
                    "the job has run", () -> get(jobs.status(JOB)).lastSuccess().isPresent());
        }
        assertThat(get(jobs.list()))
                .extracting(JobStatus::name, JobStatus::paused, JobStatus::runs)
                .containsExactly(Tuple.tuple(JOB, true, 1L));
        get(jobs.forget(JOB));
        assertThat(get(jobs.list())).isEmpty();
    }
}
