package io.mandate.election.internal.schedule;

import static io.mandate.election.internal.schedule.Times.earlier;
import static io.mandate.election.internal.schedule.Times.later;

import io.mandate.election.FailedRuns;
import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.SkippedSlots;
import io.mandate.election.SkippedSlots.Reason;
import io.mandate.election.internal.schedule.Control.Pause;
import io.mandate.election.internal.schedule.JobRecord.Progress;
import io.mandate.election.internal.schedule.JobRecord.Repeat;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides from the stored records of a job and the wall clock which slot runs next, and which ones never will. Pure and
 * immutable: all state is in the records, so it makes no difference which leader asks.
 *
 * <p>Slots are counted from {@link Progress#through} and not from now. That time only passes a slot that was claimed,
 * or that is reported as skipped. So a leader whose clock is behind that of its predecessor waits, instead of running a
 * slot again. This waiting is bounded: if the stored time is ahead of this machine's next slot by more than the clock
 * tolerance, one of the two clocks is wrong, and the job follows this machine's clock.
 *
 * <p>One schedule is in force at any time: that of the last leader that has taken the job. Slots that were due before
 * stay due, and the {@link Timetable} has them.
 */
public final class JobRules {
    /** What has made a run fail, other than its own work. */
    public enum Obstacle {
        NONE,
        /** A guard's resource belongs to another election. */
        REFUSAL,
        /** The database of a guarded job was not available. */
        OUTAGE
    }

    /** As {@link FailedRuns#RETRY} says. */
    public static final Duration RETRY_PAUSE_MAX = Duration.ofMinutes(1);

    /** The slots of a paused job are counted in batches, so that it costs little. */
    private static final Duration PAUSE_COUNTED_AFTER = Duration.ofSeconds(30);

    /** The slots of the oldest stretch are skipped if a job has more, because it never catches up. */
    private static final int STRETCHES_MAX = 32;

    private final JobPolicy policy;
    private final Schedule schedule;
    private final OwnSchedule own;
    private final boolean delayed;

    public JobRules(JobPolicy policy) {
        this.policy = policy;
        this.schedule = policy.schedule();
        this.own = new OwnSchedule(policy);
        this.delayed = schedule instanceof Schedule.FixedDelay;
    }

    /**
     * The job as both records show it. The slot record decides what was claimed: a leader may have died between its two
     * writes, and earlier releases write only that record.
     *
     * @param since when the job came to be, if the store has no record of it
     */
    public JobRecord current(Optional<JobRecord> stored, Optional<SlotRecord> slot, Instant since, Instant now) {
        Optional<SlotRecord> believed = slot.filter(claim -> isBelieved(claim.slot(), now));
        JobRecord job = stored.map(own::identified).orElseGet(() -> own.created(believed, since));
        Progress known = job.progress();
        Progress progress = believed.filter(claim -> claim.slot().isAfter(known.through()))
                .map(claim -> after(known, claim, now))
                .orElse(known);
        Optional<JobRun> claimed =
                progress.running().filter(run -> run.requested() || !run.slot().isAfter(progress.through()));
        return job.with(progress.withRunning(claimed));
    }

    private static Progress after(Progress known, SlotRecord claim, Instant now) {
        Instant slot = claim.slot();
        Optional<JobRun> running = claim.finished().isPresent()
                ? Optional.empty()
                : known.running()
                        .filter(run -> run.slot().equals(slot))
                        .or(() -> Optional.of(running(new JobStep.Begin(slot, 1, false), "", slot)));
        Instant idleSince = later(slot, earlier(claim.finished().orElse(slot), now));
        return known.from(slot, idleSince).withRunning(running).withRepeat(Optional.empty());
    }

    /** The job in the hands of a term, whose schedule is in force from now on. */
    public JobRecord taken(JobRecord job, String election, long token, Instant now) {
        return own.adopted(job, now).heldBy(election, token);
    }

    /** Whether the schedule that is in force is another one than this candidate's. */
    public boolean changesSchedule(JobRecord job) {
        return !own.isInForce(job);
    }

    /** The job with its next slot, as it is to be stored; unchanged if another schedule is in force. */
    public JobRecord withNext(JobRecord job) {
        return own.withNext(job);
    }

    private Timetable timetable(Progress progress) {
        return new Timetable(schedule, progress);
    }

    private Instant next(Progress progress) {
        return timetable(progress).next();
    }

    /** Since when, or from when on, the job needs a leader if this candidate took it now; empty while it is paused. */
    public Optional<Instant> dueAt(JobRecord job, Instant now) {
        Progress progress = own.adopted(job, now).progress();
        return progress.running()
                .map(JobRun::began)
                .or(() -> job.control().requested())
                .or(() -> job.control().paused()
                        ? Optional.empty()
                        : Optional.of(progress.repeat().map(Repeat::at).orElseGet(() -> next(progress))))
                .map(due -> isBelieved(progress.through(), now) ? due : Instant.EPOCH);
    }

    /** What a leader does next who has {@linkplain #taken taken} the job, and has no run of it under way. */
    public JobStep step(JobRecord job, Instant now) {
        Progress progress = job.progress();
        Control control = job.control();
        if (!isBelieved(progress.through(), now)) {
            return silently(job.with(Progress.since(now)));
        } else if (progress.running().isPresent()) {
            return cutOff(
                    job, ended(progress.running().get(), Optional.empty(), JobRun.Result.CUT_OFF, ""), now, false);
        } else if (control.requested().isPresent()) {
            return new JobStep.Begin(control.requested().get(), 1, true);
        } else if (progress.stretches().size() > STRETCHES_MAX) {
            return skip(job, progress.stretches().get(0).until(), 0, Reason.MISSED)
                    .orElseGet(() -> silently(withNext(job)));
        } else if (!control.pauses().isEmpty()) {
            return paused(job, control.pauses().get(0), now);
        } else if (progress.repeat().isPresent()) {
            return repeat(job, progress.repeat().get(), now);
        } else if (delayed && !isBelieved(next(progress), now)) {
            return silently(job.with(Progress.since(now).from(earlier(progress.through(), now), now)));
        }
        Instant next = next(progress);
        return next.isAfter(now) ? new JobStep.Rest(next) : missed(job, now).orElse(new JobStep.Begin(next, 1, false));
    }

    /** Returns the step by which 0.0.2 begins a term: with {@link MissedRuns#SKIP}, no late slot runs. */
    public Optional<JobStep> withoutLateSlots(JobRecord job, Instant now) {
        Progress progress = job.progress();
        if (policy.missedRuns() != MissedRuns.SKIP || !next(progress).isBefore(now)) {
            return Optional.empty();
        }
        // The first run of a fixed delay is not late.
        return delayed
                ? Optional.of(silently(job.with(progress.from(progress.through(), now))))
                        .filter(step -> job.totals().last().isPresent() || !policy.startsAtOnce())
                : skip(job, now, 0, Reason.MISSED);
    }

    private static JobStep silently(JobRecord changed) {
        return new JobStep.Note(changed, Optional.empty(), Optional.empty());
    }

    /** Skips the slots of a pause, and no earlier ones. */
    private JobStep paused(JobRecord job, Pause pause, Instant now) {
        Instant after = later(job.progress().through(), earlier(pause.from(), now));
        if (pause.until().isPresent()) {
            JobRecord counted = job.with(job.control().withoutFirstPause());
            return skip(counted, after, earlier(pause.until().get(), now), 0, Reason.PAUSED)
                    .orElse(silently(counted));
        } else if (pause.from().isAfter(now.plus(policy.clockTolerance()))) {
            // The operator's clock is wrong.
            return silently(job.with(job.control().withoutFirstPause().pause(now)));
        }
        boolean batchIsFull = !timetable(job.progress())
                .slotAfter(after)
                .plus(PAUSE_COUNTED_AFTER)
                .isAfter(now);
        Optional<JobStep> skip = batchIsFull ? skip(job, after, now, 0, Reason.PAUSED) : Optional.empty();
        return skip.orElse(new JobStep.Rest(now.plus(PAUSE_COUNTED_AFTER)));
    }

    private static JobStep repeat(JobRecord job, Repeat repeat, Instant now) {
        if (repeat.until().filter(until -> !until.isAfter(now)).isPresent()) {
            JobRecord lapsed = job.with(job.progress().withRepeat(Optional.empty()));
            // A slot that has failed is in the log and in the totals already.
            boolean wasCutOff = job.totals()
                    .last()
                    .filter(run -> run.result() == JobRun.Result.CUT_OFF)
                    .isPresent();
            return wasCutOff ? givenUp(lapsed, repeat.slot(), Optional.empty()) : silently(lapsed);
        }
        // A longer wait is that of a clock which was set back.
        boolean waits = repeat.at().isAfter(now) && !repeat.at().isAfter(now.plus(RETRY_PAUSE_MAX));
        return waits ? new JobStep.Rest(repeat.at()) : new JobStep.Begin(repeat.slot(), repeat.attempt(), false);
    }

    /** Leaves out the due slots that the policy does not run. */
    private Optional<JobStep> missed(JobRecord job, Instant now) {
        return switch (policy.missedRuns()) {
            case CATCH_UP -> skip(job, now, Slots.CATCH_UP_MAX, Reason.MISSED);
            case LATEST -> skip(job, now, 1, Reason.MISSED);
            case SKIP ->
                job.totals()
                        .last()
                        .flatMap(run -> endOfOverrun(job, run))
                        .flatMap(end -> skip(job, earlier(end, now), 0, Reason.OVERRUN))
                        .or(() -> skip(job, now.minus(policy.lateTolerance()).minusNanos(1), 0, Reason.MISSED));
        };
    }

    /** A job that is slower than its period would never be on time again if the slots that it missed ran late. */
    private Optional<Instant> endOfOverrun(JobRecord job, JobRun run) {
        Duration period = Duration.between(run.slot(), timetable(job.progress()).slotAfter(run.slot()));
        return run.ended()
                .filter(end -> !run.requested() && end.isAfter(run.began().plus(period)));
    }

    private Optional<JobStep> skip(JobRecord job, Instant through, int kept, Reason reason) {
        return skip(job, job.progress().through(), through, kept, reason);
    }

    private Optional<JobStep> skip(JobRecord job, Instant after, Instant through, int kept, Reason reason) {
        Timetable timetable = timetable(job.progress());
        Optional<SkippedSlots> found = new Slots(timetable).between(after, through, kept, reason);
        return found.map(skipped -> new JobStep.Note(
                job.with(timetable.without(after, skipped.last()))
                        .with(job.totals().plusSkips(skipped.count())),
                Optional.empty(),
                found));
    }

    /** Counts a run that was interrupted at the drain timeout as one that a crash has cut off. */
    public JobStep.Note drained(JobRecord job, JobRun run, Instant now) {
        return cutOff(job, run, now, policy.failedRuns() == FailedRuns.RETRY);
    }

    /**
     * Counts a run whose term a guard has ended.
     *
     * @param why for the job's status
     */
    public JobStep.Note refused(JobRecord job, JobRun run, String why, Instant now) {
        JobRun cut = ended(run, Optional.empty(), JobRun.Result.CUT_OFF, why);
        return keptDue(over(job, cut, now), run, now)
                .map(kept -> new JobStep.Note(kept, Optional.of(cut), Optional.empty()))
                .orElseGet(() -> cutOff(job, cut, now, false));
    }

    /**
     * A slot that has to be caught up stays due while a guard refuses it, and uses up no attempt. The pauses grow,
     * because each refusal may end the term, and with it the runs of the other jobs.
     */
    private Optional<JobRecord> keptDue(JobRecord counted, JobRun run, Instant now) {
        if (policy.missedRuns() != MissedRuns.CATCH_UP || run.requested()) {
            return Optional.empty();
        }
        Instant at = earlier(later(now, now.plus(Duration.between(run.slot(), now))), now.plus(RETRY_PAUSE_MAX));
        Repeat repeat = new Repeat(run.slot(), run.attempt(), at, Optional.empty());
        return Optional.of(counted.with(counted.progress().withRepeat(Optional.of(repeat))));
    }

    /** @param retried whether the slot runs again as after a failure, even if the policy for missed slots drops it */
    private JobStep.Note cutOff(JobRecord job, JobRun cut, Instant now, boolean retried) {
        JobRecord counted = over(job, cut, now);
        if (cut.requested()) {
            return new JobStep.Note(counted, Optional.of(cut), Optional.empty());
        }
        Optional<Instant> until = switch (policy.missedRuns()) {
            case CATCH_UP -> Optional.empty();
            case LATEST -> Optional.of(retried ? following(now) : next(counted.progress()));
            case SKIP -> Optional.of(retried ? following(now) : now);
        };
        if (until.map(now::isBefore).orElse(true) && cut.attempt() < policy.attemptsMax()) {
            Repeat repeat = new Repeat(cut.slot(), cut.attempt() + 1, now, until);
            return new JobStep.Note(
                    counted.with(counted.progress().withRepeat(Optional.of(repeat))),
                    Optional.of(cut),
                    Optional.empty());
        }
        return givenUp(counted, cut.slot(), Optional.of(cut));
    }

    private static JobStep.Note givenUp(JobRecord job, Instant slot, Optional<JobRun> cut) {
        return new JobStep.Note(
                job.with(job.totals().plusSkips(1)), cut, Optional.of(new SkippedSlots(slot, slot, 1, Reason.CUT_OFF)));
    }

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
                JobRecordText.shortened(failure));
    }

    /** The job with a run under way; unchanged if it is that already, or if an operator has paused it meanwhile. */
    public static JobRecord begun(JobRecord job, JobRun run) {
        Control control = job.control();
        if (job.progress().running().isPresent() || (control.paused() && !run.requested())) {
            return job;
        }
        JobRecord running = job.with(job.progress().withRunning(Optional.of(run)));
        return run.requested() ? running.with(control.withoutRequest()) : running;
    }

    /**
     * The job after a run has returned; unchanged if that is recorded already.
     *
     * @param retryPause the time until the slot runs again, if the run has failed and the policy allows that
     */
    public JobRecord returned(JobRecord job, JobRun run, Duration retryPause, Obstacle obstacle) {
        if (job.progress().running().isEmpty()) {
            return job;
        }
        Instant end = run.ended().orElseThrow();
        JobRecord counted = over(job, run, end);
        Optional<JobRecord> kept = obstacle == Obstacle.REFUSAL ? keptDue(counted, run, end) : Optional.empty();
        if (kept.isPresent()) {
            return kept.get();
        }
        boolean staysDue = obstacle == Obstacle.OUTAGE && policy.missedRuns() == MissedRuns.CATCH_UP;
        Optional<Instant> until = staysDue ? Optional.empty() : Optional.of(following(end));
        boolean retried =
                mayRetry(run) && until.map(end.plus(retryPause)::isBefore).orElse(true);
        if (!retried) {
            return counted;
        }
        Repeat repeat = new Repeat(run.slot(), run.attempt() + 1, end.plus(retryPause), until);
        return counted.with(counted.progress().withRepeat(Optional.of(repeat)));
    }

    /** Whether a run has failed, and the policy allows another attempt. */
    public boolean mayRetry(JobRun run) {
        return policy.failedRuns() == FailedRuns.RETRY
                && run.result() != JobRun.Result.SUCCEEDED
                && !run.requested()
                && run.attempt() < policy.attemptsMax();
    }

    /** A requested run leaves the slots as they are. */
    private static JobRecord over(JobRecord job, JobRun run, Instant end) {
        Progress idle = job.progress().withRunning(Optional.empty());
        Progress progress = run.requested()
                ? idle
                : idle.from(later(idle.through(), run.slot()), end).withRepeat(Optional.empty());
        return job.with(progress).with(job.totals().plus(run));
    }

    /** After how long a run keeps the next slot from running in time; empty if it never does. */
    public Optional<Duration> overrunAfter(JobRun run) {
        return Optional.of(Duration.between(run.began(), following(run.began())).plus(policy.lateTolerance()))
                .filter(wait -> !delayed && wait.compareTo(Schedule.PERIOD_MAX) < 0);
    }

    /** Whether a stored slot is ahead of this machine's clock, so that slots are left out or it is ignored. */
    public boolean isAhead(Instant slot, Instant now) {
        return slot.isAfter(now) && !following(now).isAfter(slot);
    }

    /** Whether a stored time is within the clock tolerance. */
    public boolean isBelieved(Instant stored, Instant now) {
        return stored.isAfter(now)
                ? !stored.isAfter(following(now).plus(policy.clockTolerance()))
                : !stored.isBefore(Instant.EPOCH);
    }

    /** The next slot by this machine's clock alone. */
    private Instant following(Instant now) {
        return schedule.next(now, now);
    }
}
