package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.shared.ExceptionText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/** Makes the {@link JobRun}s that a job's record holds. */
public final class JobRuns {
    private static final int FAILURE_BYTES_MAX = 1_200;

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
                shortened(failure));
    }

    /** A text in ASCII has room for a root cause and the names of pieces. */
    private static String shortened(String failure) {
        String whole =
                ExceptionText.shortened(failure, FAILURE_BYTES_MAX - "…".getBytes(StandardCharsets.UTF_8).length);
        return whole.getBytes(StandardCharsets.UTF_8).length <= FAILURE_BYTES_MAX
                ? whole
                : JobRecordText.shortened(failure);
    }
}
