package io.mandate.election.internal.jobs.rules;

import static io.mandate.election.internal.jobs.stored.Times.earlier;
import static io.mandate.election.internal.jobs.stored.Times.later;

import io.mandate.election.JobRun;
import io.mandate.election.Schedule;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Holder;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.JobRecord.Stretch;
import io.mandate.election.internal.jobs.stored.JobRecord.Totals;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.jobs.stored.Times;
import io.mandate.election.internal.jobs.stored.Unfinished;
import io.mandate.election.internal.time.cron.MovedSlot;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reconciles the schedule that this candidate is configured with and the schedule in the job's stored record. They
 * differ after a deployment has changed the schedule. The new schedule then applies from the moment of the take-over,
 * and slots that were already due under the old schedule stay due, as far as its {@link ScheduleText} determines them.
 * Pure and immutable.
 */
final class OwnSchedule {
    private final JobPolicy policy;
    private final Schedule schedule;
    private final String text;
    private final boolean delayed;
    /** Whether a schedule with other slots can have the same text. */
    private final boolean ambiguous;

    OwnSchedule(JobPolicy policy) {
        this.policy = policy;
        this.schedule = policy.schedule();
        this.text = ScheduleText.of(schedule);
        this.delayed = schedule instanceof Schedule.FixedDelay;
        this.ambiguous = !delayed
                && policy.trigger().isEmpty()
                && ScheduleText.slotsOf(text).isEmpty();
    }

    boolean isInForce(JobRecord job) {
        return job.holder().schedule().equals(text);
    }

    /**
     * Returns the initial record for a job that has no stored record.
     *
     * @param claim the stored slot record, which exists without a job record in the oldest stored format. If its slot
     *     does not fit this schedule, the schedule counts as changed
     */
    JobRecord created(Optional<SlotRecord> claim, Instant since) {
        Instant first = schedule instanceof Schedule.FixedDelay fixed && policy.startsAtOnce()
                ? since.minus(fixed.delay())
                : since;
        Progress progress = Progress.since(claim.isPresent() ? Instant.EPOCH.minusNanos(1) : first);
        if (policy.trigger().isEmpty()
                && claim.map(SlotRecord::slot).filter(this::isOfOtherTimes).isPresent()) {
            progress = progress.withStretches(List.of(new Stretch(ScheduleText.NONE, since)));
        }
        return new JobRecord(
                new Holder("", 0, text, policy.form()), Control.NONE, progress, Totals.NONE, Unfinished.NONE);
    }

    /** Whether a slot is on a whole second, as cron slots are, but is not a slot of this schedule. */
    private boolean isOfOtherTimes(Instant slot) {
        return !delayed
                && slot.truncatedTo(ChronoUnit.SECONDS).equals(slot)
                && !schedule.next(slot.minusNanos(1), slot).equals(slot);
    }

    /** Marks the stored schedule as different if it has this schedule's text but another next slot. */
    JobRecord identified(JobRecord job) {
        boolean other = ambiguous
                && isInForce(job)
                && !withNext(job).progress().next().equals(job.progress().next());
        return other ? job.scheduledBy("other slots, " + text) : job;
    }

    /**
     * Returns the job with this schedule in force from now on. The former schedule's outstanding slots are kept as a
     * {@link Stretch}.
     */
    JobRecord adopted(JobRecord job, Instant now) {
        if (policy.trigger().isPresent()) {
            return isInForce(job) ? job : adoptedByTrigger(job, now);
        }
        // Cut off a stretch that ends in the future for no moved slot, because a leader with a wrong clock has written
        // it.
        Instant believed = now.plus(policy.clockTolerance());

        List<Stretch> stretches = new ArrayList<>();
        for (Stretch each : job.progress().stretches()) {
            boolean keepsMovedSlot = each.until().isBefore(now.plus(MovedSlot.DISTANCE_MAX))
                    && isDaily(each.schedule(), now)
                    && isDaily(text, now);
            stretches.add(keepsMovedSlot ? each : new Stretch(each.schedule(), earlier(each.until(), believed)));
        }
        if (!isInForce(job)) {
            Instant until = stretches.stream().map(Stretch::until).reduce(now, Times::later);
            // The former schedule stays in force until both times of a moved slot have passed.
            stretches.add(new Stretch(
                    owedBy(job),
                    movedSlot(job, until)
                            .map(moved -> later(moved.former(), moved.present()))
                            .orElse(until)));
        }
        return withNext(job.scheduledBy(text).with(job.progress().withStretches(stretches)));
    }

    private static boolean isDaily(String schedule, Instant now) {
        return ScheduleText.cronOf(schedule)
                .filter(cron -> MovedSlot.isDaily(cron, now))
                .isPresent();
    }

    /** A slot from before the job's beginning does not count. */
    private Optional<MovedSlot> movedSlot(JobRecord job, Instant change) {
        return ScheduleText.cronOf(job.holder().schedule())
                .flatMap(former -> ScheduleText.cronOf(text).flatMap(present -> MovedSlot.at(change, former, present)))
                .filter(moved -> moved.former().isAfter(job.progress().through())
                        || job.runs()
                                .anyMatch(run -> !run.requested() && run.slot().equals(moved.former())));
    }

    /** A changed trigger counts from now. A slot that is overdue stays due. */
    private JobRecord adoptedByTrigger(JobRecord job, Instant now) {
        Progress before = job.progress().withStretches(List.of());
        boolean isOverdue = before.next().filter(now::isAfter).isPresent();
        return job.scheduledBy(text)
                .with(
                        isOverdue || before.running().isPresent()
                                ? before
                                : before.from(Times.later(before.through(), now), now)
                                        .withNext(nextInOtherZone(job, now)));
    }

    /**
     * Keeps a date from getting two slots or none because the leaders' zones differ. A changed expression takes effect
     * at once, as it does in the framework.
     */
    private Optional<Instant> nextInOtherZone(JobRecord job, Instant now) {
        return movedSlot(job, now)
                .filter(moved -> ScheduleText.differOnlyInZone(job.holder().schedule(), text))
                .flatMap(moved -> moved.former().isAfter(now)
                        ? Optional.of(moved.former())
                        : ScheduleText.cronOf(text).map(cron -> cron.apply(moved.present())));
    }

    /**
     * Returns the schedule text for the former schedule's outstanding slots. If one fixed delay replaces another, there
     * are none, because the new delay takes over the pending run.
     */
    private String owedBy(JobRecord job) {
        String former = job.holder().schedule();
        if (ScheduleText.slotsOf(former).isPresent()) {
            return former;
        }
        return job.progress()
                .next()
                .filter(slot -> !(delayed && ScheduleText.isDelay(former)))
                .map(ScheduleText::only)
                .orElse(ScheduleText.NONE);
    }

    /** The job with its next slot, as it is to be stored; unchanged if another schedule is in force. */
    JobRecord withNext(JobRecord job) {
        if (!isInForce(job)) {
            return job;
        } else if (policy.trigger().isPresent()) {
            Progress progress = job.progress();
            boolean isRunning =
                    progress.running().filter(run -> !run.requested()).isPresent();
            return job.with(
                    progress.withNext(progress.next().filter(slot -> !isRunning && slot.isAfter(progress.through()))));
        }
        Progress tidy = new Timetable(schedule, job.progress()).tidied();
        Optional<Instant> begun = tidy.running().filter(run -> !run.requested()).map(JobRun::slot);
        Instant through = later(tidy.through(), begun.orElse(tidy.through()));
        Optional<Instant> next = delayed && begun.isPresent()
                ? Optional.empty()
                : Optional.of(new Timetable(schedule, tidy.from(through, tidy.idleSince())).next());
        return job.with(tidy.withNext(next));
    }
}
