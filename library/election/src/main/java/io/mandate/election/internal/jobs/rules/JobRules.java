package io.mandate.election.internal.jobs.rules;

import static io.mandate.election.internal.jobs.stored.Times.earlier;
import static io.mandate.election.internal.jobs.stored.Times.later;

import io.mandate.election.JobRun;
import io.mandate.election.Schedule;
import io.mandate.election.SkippedSlots;
import io.mandate.election.SkippedSlots.Reason;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.Control.Pause;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.Repeat;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.jobs.stored.Unfinished;
import io.mandate.election.internal.shared.JobForm;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides from the stored records of a job and the wall clock which slot runs next, and which ones never will. Pure and
 * immutable: all state is in the records, so it makes no difference which leader asks.
 *
 * <p>Slots are counted from {@link Progress#through} and not from now. That time moves past a slot only when the slot
 * is claimed or reported as skipped. So a leader whose clock is behind its predecessor's clock waits, instead of
 * running a slot again. This waiting is bounded: if the stored time is ahead of this machine's next slot by more than
 * the clock tolerance, one of the two clocks is wrong, and the job follows this machine's clock.
 *
 * <p>One schedule is in force at any time: the schedule of the last leader that has taken the job. Slots that were due
 * before stay due, and the {@link Timetable} has them. {@link Attempts} decides on a slot that has not succeeded, and
 * {@link Extras} on the slots that operators ask for.
 */
public final class JobRules {
    /**
     * How long the skipped slots of a paused job accumulate before they are counted. Counting in batches keeps a paused
     * job cheap.
     */
    private static final Duration PAUSE_COUNTED_AFTER = Duration.ofSeconds(30);

    /**
     * The limit of a job's stretches (see {@link Timetable}). A job with more is assumed never to catch up, so the
     * slots of its oldest stretch are skipped.
     */
    private static final int STRETCHES_MAX = 32;

    private final JobPolicy policy;
    private final Schedule schedule;
    private final OwnSchedule own;
    private final Attempts attempts;
    private final boolean delayed;

    public JobRules(JobPolicy policy) {
        this.policy = policy;
        this.schedule = policy.schedule();
        this.own = new OwnSchedule(policy);
        this.attempts = new Attempts(policy);
        this.delayed = schedule instanceof Schedule.FixedDelay;
    }

    public Attempts attempts() {
        return attempts;
    }

    /**
     * Returns the job's state, combined from its two records. The slot record decides which slot was claimed, because a
     * leader may have died between its two writes, and the oldest stored format has no job record.
     *
     * @param since the time from which the job has slots, if the store has no record of it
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
        JobRecord found = job.with(progress.withRunning(claimed));
        // What a run has noted applies only to the run that the job's record names.
        return claimed.equals(known.running())
                ? found
                : found.with(found.unfinished().withoutRun());
    }

    private static Progress after(Progress known, SlotRecord claim, Instant now) {
        Instant slot = claim.slot();
        Optional<JobRun> running = claim.finished().isPresent()
                ? Optional.empty()
                : known.running()
                        .filter(run -> run.slot().equals(slot))
                        .or(() -> Optional.of(JobRuns.running(new JobStep.Begin(slot, 1, false), "", slot)));
        Instant idleSince = later(slot, earlier(claim.finished().orElse(slot), now));
        return known.from(slot, idleSince).withRunning(running).withRepeat(Optional.empty());
    }

    /** Returns the job as owned by this term, with this candidate's schedule in force from now on. */
    public JobRecord taken(JobRecord job, String election, long token, Instant now) {
        Optional<Repeat> repeat =
                job.progress().repeat().map(it -> changesSchedule(job) ? it.dueBy(following(now)) : it);
        return own.adopted(job.with(job.progress().withRepeat(repeat)), now).heldBy(election, token);
    }

    /** Whether the schedule in force differs from this candidate's schedule. */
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

    /** The slot of a trigger that has yet to be asked counts as due, because only a leader asks. */
    private Instant next(Progress progress) {
        return policy.trigger().isPresent()
                ? progress.next().orElse(progress.idleSince())
                : timetable(progress).next();
    }

    /** Returns when the job is due, in the past or future, if this candidate took it now; empty while it is paused. */
    public Optional<Instant> dueAt(JobRecord job, Instant now) {
        Progress progress = own.adopted(job, now).progress();
        Optional<Instant> scheduled = job.control().paused()
                ? Optional.empty()
                : Optional.of(progress.repeat().map(Repeat::at).orElseGet(() -> next(progress)));
        return progress.running()
                .map(JobRun::began)
                .or(() -> Stream.concat(scheduled.stream(), new Extras(attempts).dueTimes(job, now))
                        .min(Instant::compareTo))
                .map(due -> isBelieved(progress.through(), now) ? due : Instant.EPOCH);
    }

    /** Returns the next step of a leader that has {@linkplain #taken taken} the job and is not running it. */
    public JobStep step(JobRecord job, Instant now) {
        Progress progress = job.progress();
        if (!isBelieved(progress.through(), now)) {
            return JobStep.Note.of(job.with(Progress.since(now)).with(Unfinished.Wait.NONE));
        } else if (job.holder().form() != policy.form()) {
            boolean isChanged = job.holder().form() != JobForm.UNKNOWN && policy.form() != JobForm.UNKNOWN;
            return (isChanged ? attempts.ofOtherForm(job, now) : Optional.<JobStep.Note>empty())
                    .orElseGet(() -> JobStep.Note.of(job.with(policy.form())));
        } else if (progress.running().isPresent()) {
            return attempts.abandoned(job, progress.running().get(), now);
        }
        JobRecord tidy = FailureText.expired(job, policy.messagesKept(), now);
        if (!tidy.equals(job)) {
            return JobStep.Note.of(tidy);
        }
        JobStep extra = new Extras(attempts).step(job, now).orElse(new JobStep.Rest(Timetable.NEVER));
        if (!(extra instanceof JobStep.Rest later)) {
            return extra;
        }
        JobStep scheduled = policy.trigger().isPresent() ? triggered(job, now) : scheduled(job, now);
        return scheduled instanceof JobStep.Rest rest && rest.until().isAfter(later.until()) ? later : scheduled;
    }

    /**
     * Whether the job's trigger has to name the next slot before the leader takes its next {@link #step}.
     *
     * @param isAsked whether this term has asked the trigger before
     */
    public boolean needsTrigger(JobRecord job, boolean isAsked, Instant now) {
        Progress progress = job.progress();
        boolean lacksSlot = progress.next().isEmpty() && progress.repeat().isEmpty();
        return policy.trigger().isPresent()
                && job.holder().form() == policy.form()
                && progress.running().isEmpty()
                && !job.control().paused()
                && isBelieved(progress.through(), now)
                && new Extras(attempts).dueTimes(job, now).noneMatch(due -> !due.isAfter(now))
                && (!isAsked || lacksSlot || !job.control().pauses().isEmpty());
    }

    /** The next step for the slot that a trigger has named. It runs however late it is. */
    private JobStep triggered(JobRecord job, Instant now) {
        Progress progress = job.progress();
        if (!job.control().pauses().isEmpty()) {
            return new JobStep.Rest(Timetable.NEVER);
        } else if (progress.repeat().isPresent()) {
            return attempts.step(job, progress.repeat().get(), false, now);
        }
        Instant next = progress.next().orElse(Timetable.NEVER);
        return next.isAfter(now) ? new JobStep.Rest(next) : new JobStep.Begin(next, 1, false);
    }

    /** The next step for the slots of the schedule. */
    private JobStep scheduled(JobRecord job, Instant now) {
        Progress progress = job.progress();
        Control control = job.control();
        if (progress.stretches().size() > STRETCHES_MAX) {
            return skip(job, progress.stretches().get(0).until(), 0, Reason.MISSED)
                    .orElseGet(() -> JobStep.Note.of(withNext(job)));
        } else if (!control.pauses().isEmpty()) {
            return paused(job, control.pauses().get(0), now);
        } else if (progress.repeat().isPresent()) {
            return attempts.step(job, progress.repeat().get(), false, now);
        } else if (delayed && !isBelieved(next(progress), now)) {
            return JobStep.Note.of(job.with(Progress.since(now).from(earlier(progress.through(), now), now)));
        }
        Instant next = next(progress);
        return next.isAfter(now) ? new JobStep.Rest(next) : missed(job, now).orElse(new JobStep.Begin(next, 1, false));
    }

    /** Returns the step that skips the slots within a pause. Slots from before the pause stay due. */
    private JobStep paused(JobRecord job, Pause pause, Instant now) {
        Instant after = later(job.progress().through(), earlier(pause.from(), now));
        if (pause.until().isPresent()) {
            JobRecord counted = job.with(job.control().withoutFirstPause());
            return skip(counted, after, earlier(pause.until().get(), now), 0, Reason.PAUSED)
                    .orElse(JobStep.Note.of(counted));
        } else if (pause.from().isAfter(now.plus(policy.clockTolerance()))) {
            // The pause begins in the future, so the operator's clock is wrong. Let the pause begin now.
            return JobStep.Note.of(job.with(job.control().withoutFirstPause().pause(now)));
        }
        boolean batchIsFull = !timetable(job.progress())
                .slotAfter(after)
                .plus(PAUSE_COUNTED_AFTER)
                .isAfter(now);
        Optional<JobStep> skip = batchIsFull ? skip(job, after, now, 0, Reason.PAUSED) : Optional.empty();
        return skip.orElse(new JobStep.Rest(now.plus(PAUSE_COUNTED_AFTER)));
    }

    /** Returns the step that skips the due slots which the policy does not run; empty if there are none. */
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

    /**
     * Returns the run's end if the run took longer than the period. The slots up to then are skipped, because such a
     * job would never be on time again if they ran late.
     */
    private Optional<Instant> endOfOverrun(JobRecord job, JobRun run) {
        Duration period = Duration.between(run.slot(), timetable(job.progress()).slotAfter(run.slot()));
        // A run on an operator's behalf does not count as an overrun of the schedule.
        return run.ended()
                .filter(end -> !run.requested()
                        && !end.isAfter(job.progress().idleSince())
                        && end.isAfter(run.began().plus(period)));
    }

    private Optional<JobStep> skip(JobRecord job, Instant through, int kept, Reason reason) {
        return skip(job, job.progress().through(), through, kept, reason);
    }

    private Optional<JobStep> skip(JobRecord job, Instant after, Instant through, int kept, Reason reason) {
        Timetable timetable = timetable(job.progress());
        Optional<SkippedSlots> found = new Slots(timetable).between(after, through, kept, reason);
        return found.map(skipped -> new JobStep.Note(
                job.with(timetable.without(after, skipped.last()))
                        .with(job.totals().plus(skipped)),
                Optional.empty(),
                found,
                Optional.empty()));
    }

    /**
     * Returns the job with this run in progress. The job is unchanged if it already has a run in progress, or if an
     * operator has paused it meanwhile, even if that pause has ended, or has dismissed the slot.
     */
    public static JobRecord begun(JobRecord job, JobRun run) {
        Control control = job.control();
        boolean isPaused = job.unfinished()
                .extraOf(run)
                .map(extra -> control.isPausedAfter(extra.asked()))
                .orElse(!control.pauses().isEmpty() && !run.requested());
        boolean isDismissed = job.repeatOf(run).isEmpty()
                && (run.requested()
                        ? !control.requested().equals(Optional.of(run.slot()))
                        : run.attempt() > 1
                                || !run.slot().isAfter(job.progress().through()));
        if (job.progress().running().isPresent() || isPaused || isDismissed) {
            return job;
        }
        JobRecord running = job.with(job.progress().withRunning(Optional.of(run)))
                .with(job.unfinished().withoutRun());
        return run.requested() && control.requested().equals(Optional.of(run.slot()))
                ? running.with(control.withoutRequest())
                : running;
    }

    /** Returns how long a run may take before the next slot is too late; empty if there is no such limit. */
    public Optional<Duration> overrunAfter(JobRun run) {
        return Optional.of(Duration.between(run.began(), following(run.began())).plus(policy.lateTolerance()))
                .filter(wait -> !delayed && policy.trigger().isEmpty() && wait.compareTo(Schedule.PERIOD_MAX) < 0);
    }

    /**
     * Whether a stored slot is at or after the next slot by this machine's clock. The job then either leaves slots out
     * or ignores the stored slot, as {@link #isBelieved} decides.
     */
    public boolean isAhead(Instant slot, Instant now) {
        return slot.isAfter(now) && !following(now).isAfter(slot);
    }

    /**
     * Whether a stored time is plausible: not before 1970, and at most the clock tolerance after this machine's next
     * slot.
     */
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
