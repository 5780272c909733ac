package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import java.time.Instant;
import java.util.Optional;

/** Makes the {@link JobRun}s that a job's record holds. */
public final class JobRuns {
    private JobRuns() {}

    /** A run that begins now. */
    public static JobRun running(JobStep.Begin step, String candidate, Instant now) {
        return new JobRun(
                step.slot(),
                step.requested(),
                step.attempt(),
                candidate,
                now,
                Optional.empty(),
                JobRun.Result.RUNNING,
                "");
    }

    /** The same run after its end. */
    public static JobRun ended(JobRun run, Optional<Instant> at, JobRun.Result result, String failure) {
        return new JobRun(
                run.slot(),
                run.requested(),
                run.attempt(),
                run.candidate(),
                run.began(),
                at,
                result,
                JobRecordText.shortened(failure, JobRecordText.FAILURE_CHARS_MAX));
    }
}
