package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Totals;
import java.time.Instant;
import java.util.Optional;

/**
 * What a job's record says of a run that has outlasted its term, and how that run's end changes the record. Pure.
 *
 * @param token the last term in which the run's candidate has held the job
 */
public record LastingRuns(Attempts attempts, long token) {
    /** Whether the record still shows the run as in progress, so that no other leader has counted it. */
    public static boolean isOpen(JobRecord job, JobRun run) {
        return job.progress().running().filter(stored -> isSame(stored, run)).isPresent();
    }

    /** Whether a later term has begun another run of the job. */
    public boolean isReplaced(JobRecord job, JobRun run) {
        return job.holder().token() > token
                && job.runs().findFirst().filter(latest -> !isSame(latest, run)).isPresent();
    }

    /** The candidates' names do not count, because two instances may have the same one. */
    public static boolean isSame(JobRun one, JobRun other) {
        return one.slot().equals(other.slot()) && one.attempt() == other.attempt();
    }

    /**
     * Records how the run has ended, also if another leader has taken it for cut off. The job is unchanged if the end
     * is recorded already, or if a further run has ended.
     */
    public JobStep.Note ended(JobRecord job, JobRun run, boolean hasBegun, Instant now) {
        boolean isCutOff = run.result() == JobRun.Result.CUT_OFF;
        if (!isOpen(job, run)) {
            return JobStep.Note.of(isCutOff ? job : corrected(job, run));
        } else if (!hasBegun) {
            // A later term may have begun the same attempt.
            return job.holder().token() > token ? JobStep.Note.of(job) : attempts.withdrawn(job, run, now, true);
        }
        return isCutOff ? attempts.drained(job, run, now) : attempts.returned(job, run, Attempts.Obstacle.NONE, 1);
    }

    private static JobRecord corrected(JobRecord job, JobRun run) {
        Totals totals = job.totals();
        if (totals.last()
                .filter(last -> isSame(last, run) && last.result() == JobRun.Result.CUT_OFF)
                .isEmpty()) {
            return job;
        } else if (run.result() != JobRun.Result.SUCCEEDED) {
            return job.with(totals.withRuns(Optional.of(run), totals.earlier()));
        }
        return job.with(job.unfinished().without(run.slot(), run.requested()))
                .with(new Totals(
                        Optional.of(run),
                        totals.earlier(),
                        run.ended(),
                        totals.runs(),
                        totals.failures() - 1,
                        Math.max(0, totals.skips() - 1),
                        totals.skipped()));
    }
}
