package io.mandate.election.internal.jobs.rules;

import static io.mandate.election.internal.jobs.stored.Times.earlier;
import static io.mandate.election.internal.jobs.stored.Times.later;

import io.mandate.election.FailedRuns;
import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.SkippedSlots;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.HoldUpException;
import io.mandate.election.internal.SetbackException;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.Repeat;
import io.mandate.election.internal.jobs.stored.Unfinished.Extra;
import io.mandate.election.internal.jobs.stored.Unfinished.GivenUp;
import io.mandate.election.internal.jobs.stored.Unfinished.Wait;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records in a job's record how an attempt has ended, and plans the next one or gives the slot up. {@link Retries} has
 * the pauses and the limits. Pure and immutable.
 */
public final class Attempts {
    /** What has made a run fail, other than its own work. */
    public enum Obstacle {
        NONE,
        /** A guard's resource belongs to another election. */
        REFUSAL,
        /** An exactly-once job could not begin a transaction. */
        OUTAGE,
        /** An exactly-once job could not use another database, or another transaction was in its way. */
        HOLD_UP,
        /** An exactly-once job has begun its work, and has then lost a connection. */
        SETBACK;

        /** Classifies the exception of an exactly-once job. */
        public static Obstacle of(@Nullable Throwable thrown) {
            return switch (thrown) {
                case DatabaseOutageException _ -> OUTAGE;
                case HoldUpException _ -> HOLD_UP;
                case SetbackException _ -> SETBACK;
                case null, default -> NONE;
            };
        }
    }

    private static final Duration PAUSE_AFTER_START = Duration.ofMinutes(1);

    private final JobPolicy policy;
    private final Retries retries;
    private final boolean catchesUp;

    public Attempts(JobPolicy policy) {
        this.policy = policy;
        this.retries = new Retries(policy);
        this.catchesUp = policy.missedRuns() == MissedRuns.CATCH_UP;
    }

    /** Whether a run has failed, and the policy allows another attempt. */
    public boolean mayRetry(JobRecord job, JobRun run) {
        return policy.failedRuns() == FailedRuns.RETRY
                && run.result() != JobRun.Result.SUCCEEDED
                && job.chargedAttempts(run.slot(), run.attempt()) < policy.attemptsMax();
    }

    /**
     * Records a run that has returned within its term. The job is unchanged if the run's end is recorded already.
     *
     * @param jitter the factor by which the longest pause is multiplied, from 0.5 to 1
     */
    public JobStep.Note returned(JobRecord job, JobRun run, Obstacle obstacle, double jitter) {
        Instant end = run.ended().orElseThrow();
        if (job.progress().running().isEmpty()) {
            return JobStep.Note.of(job);
        } else if (run.result() == JobRun.Result.SUCCEEDED) {
            return JobStep.Note.of(withHandOvers(over(job, run, end), run, 0));
        } else if (obstacle == Obstacle.REFUSAL && catchesUp) {
            return then(job, run, end, Optional.of(Retries.afterRefusal(job, run, end)));
        }
        return then(
                job, run, end, retries.afterFailure(job, run, obstacle, jitter).filter(next -> mayRetry(job, run)));
    }

    /**
     * Records a run whose term a guard has ended.
     *
     * @param why the guard's refusal, for the job's status
     */
    public JobStep.Note refused(JobRecord job, JobRun run, String why, Instant now) {
        JobRun cut = JobRuns.ended(run, Optional.empty(), JobRun.Result.CUT_OFF, JobRecordText.shortened(why));
        return catchesUp
                ? then(job, cut, now, Optional.of(Retries.afterRefusal(job, run, now)))
                : cutOff(job, cut, now, false);
    }

    /** Records the run that an earlier term has left without an end. */
    JobStep.Note abandoned(JobRecord job, JobRun run, Instant now) {
        JobRun cut = JobRuns.ended(run, Optional.empty(), JobRun.Result.CUT_OFF, "");
        // Only work that counts exactly once notes a position.
        boolean countsOnce = job.unfinished().pieces().position().isPresent();
        return job.unfinished().waits() == Wait.BEFORE_WORK
                ? withdrawn(job, run, now, false)
                : cutOff(countsOnce ? Steering.joined(job, cut) : job, cut, now, false);
    }

    /**
     * Gives up a slot that another form of the job has begun, whose work this form would repeat; empty if none is left.
     */
    Optional<JobStep.Note> ofOtherForm(JobRecord job, Instant now) {
        Progress progress = job.progress();
        if (progress.running().isPresent()) {
            JobRun run = progress.running().get();
            JobRun cut = JobRuns.ended(run, Optional.empty(), JobRun.Result.CUT_OFF, "the job has changed its form");
            return Optional.of(
                    job.unfinished().waits() == Wait.BEFORE_WORK
                            ? abandoned(job, run, now)
                            : then(job, cut, now, Optional.empty()));
        }
        return progress.repeat()
                .filter(repeat -> repeat.attempt() > 1)
                .map(repeat -> notRepeated(job.with(progress.withRepeat(Optional.empty())), repeat, false))
                .or(() -> job.unfinished().extras().stream()
                        .filter(extra -> extra.repeat().attempt() > 1)
                        .findFirst()
                        .map(extra -> notRepeated(job, extra.repeat(), extra.requested())));
    }

    private static JobStep.Note notRepeated(JobRecord job, Repeat next, boolean requested) {
        return givenUp(job, new GivenUp(next.slot(), requested, next.attempt() - 1), false, Optional.empty());
    }

    /** Records a run that was interrupted at the drain timeout. */
    public JobStep.Note drained(JobRecord job, JobRun run, Instant now) {
        return cutOff(job, run, now, true);
    }

    /**
     * Keeps a slot due if its work has not begun. The slot is charged neither a run nor an attempt.
     *
     * @param continues whether the slot goes on however late, because other partitions have done their part of it
     */
    public JobStep.Note withdrawn(JobRecord job, JobRun run, Instant now, boolean continues) {
        return JobStep.Note.of(planned(
                job, over(job, run, now).with(job.totals()), run, retries.afterWithdrawal(job, run, now, continues)));
    }

    /**
     * Keeps a slot due whose work has stopped between two pieces. The slot is charged neither a run nor an attempt. Its
     * next attempt has the next number all the same, because work may prepare a slot in the first attempt alone.
     */
    public JobStep.Note handedOver(JobRecord job, JobRun run, Instant now) {
        int count = job.unfinished().pieces().handOversOf(run.slot()) + 1;
        JobRecord stopped = withHandOvers(over(job, run, now).with(job.totals()), run, count);
        return JobStep.Note.of(planned(job, stopped, run, Retries.afterHandOver(job, run, now)));
    }

    private static JobRecord withHandOvers(JobRecord job, JobRun run, int count) {
        return job.with(job.unfinished().pieces().withHandOvers(run.slot(), count));
    }

    private JobStep.Note cutOff(JobRecord job, JobRun cut, Instant now, boolean drained) {
        return then(
                job, cut, now, retries.afterCutOff(job, cut, over(job, cut, now).progress(), now, drained));
    }

    /**
     * Returns the job with the setbacks of a run's slot reset. Called when the run has committed a new piece, which
     * shows that the slot makes progress.
     */
    public static JobRecord advanced(JobRecord job, JobRun run) {
        return job.repeatOf(run)
                .filter(repeat -> repeat.tally().setbacks() > 0)
                .map(repeat -> planned(job, job, run, repeat.with(Retries.excused(repeat.tally(), run))))
                .orElse(job);
    }

    /** Begins a planned attempt, waits for it, or gives its slot up. */
    JobStep step(JobRecord job, Repeat repeat, boolean requested, Instant now) {
        if (repeat.hasLapsed(now)) {
            JobRecord lapsed = job.with(job.progress()
                    .withRepeat(job.progress().repeat().filter(other -> requested || !other.equals(repeat))));
            // Count the slot as skipped only if it never ran or was cut off. A failed slot counts as a failure.
            boolean isSkipped = repeat.attempt() == 1
                    || job.totals()
                            .last()
                            .filter(run -> run.result() == JobRun.Result.CUT_OFF)
                            .isPresent();
            return givenUp(
                    lapsed, new GivenUp(repeat.slot(), requested, repeat.attempt() - 1), isSkipped, Optional.empty());
        }
        return dueAt(repeat, now).isAfter(now)
                ? new JobStep.Rest(earlier(repeat.at(), repeat.until().orElse(repeat.at())))
                : new JobStep.Begin(repeat.slot(), repeat.attempt(), requested);
    }

    /** Returns when a planned attempt is due. */
    Instant dueAt(Repeat repeat, Instant now) {
        return retries.dueAt(repeat, now);
    }

    /**
     * Cuts the pause after a failure to one minute if this process started after the failure, because the new process
     * may contain the fix.
     */
    public static JobRecord afterStart(JobRecord job, Instant started, Instant now) {
        return job.totals()
                .last()
                .filter(run -> run.ended().filter(started::isAfter).isPresent())
                .flatMap(run -> job.repeatOf(run)
                        .filter(repeat -> repeat.at().isAfter(now.plus(PAUSE_AFTER_START)))
                        .map(repeat -> planned(job, job, run, repeat.dueAt(now.plus(PAUSE_AFTER_START)))))
                .orElse(job);
    }

    /** Counts a run that has not succeeded, and plans the next attempt or gives the slot up. */
    private static JobStep.Note then(JobRecord job, JobRun run, Instant end, Optional<Repeat> next) {
        JobRecord counted = over(job, run, end);
        Optional<JobRun> cut = Optional.of(run).filter(it -> it.result() == JobRun.Result.CUT_OFF);
        return next.map(repeat ->
                        new JobStep.Note(planned(job, counted, run, repeat), cut, Optional.empty(), Optional.empty()))
                .orElseGet(() -> givenUp(
                        counted, new GivenUp(run.slot(), run.requested(), run.attempt()), cut.isPresent(), cut));
    }

    /**
     * Returns the job with the next attempt of a run's slot planned.
     *
     * @param before the job while the run was in progress
     */
    private static JobRecord planned(JobRecord before, JobRecord job, JobRun run, Repeat next) {
        if (!before.isExtra(run)) {
            return job.with(job.progress().withRepeat(Optional.of(next)));
        }
        Instant asked = before.unfinished().extraOf(run).map(Extra::asked).orElse(run.slot());
        return job.with(job.unfinished().with(new Extra(run.requested(), asked, next)));
    }

    private static JobStep.Note givenUp(JobRecord job, GivenUp slot, boolean isSkipped, Optional<JobRun> cut) {
        return new JobStep.Note(
                job.with(job.unfinished().with(slot)).with(job.totals().plusSkips(isSkipped ? 1 : 0)),
                cut,
                Optional.of(new SkippedSlots(slot.slot(), slot.slot(), 1, SkippedSlots.Reason.CUT_OFF))
                        .filter(skipped -> isSkipped),
                Optional.of(slot));
    }

    /**
     * Returns the job after a run has ended and was counted. A run on an operator's behalf (an extra run) does not
     * advance the schedule's slots.
     */
    private static JobRecord over(JobRecord job, JobRun run, Instant end) {
        Progress idle = job.progress().withRunning(Optional.empty());
        Progress progress = job.isExtra(run)
                ? idle
                : idle.from(later(idle.through(), run.slot()), end).withRepeat(Optional.empty());
        return job.with(progress)
                .with(job.totals().plus(run))
                .with(job.unfinished().without(run.slot(), run.requested()).withoutRun());
    }
}
