package io.mandate.election.internal.jobs.triggers;

import io.mandate.election.JobRun;
import io.mandate.election.Schedule;
import io.mandate.election.SkippedSlots;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.Repeat;
import io.mandate.election.internal.jobs.stored.Times;
import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides with a job's trigger which slot comes next. While one leader has the job, that is the trigger's answer for
 * the last run, as in the framework's own scheduler. This class adds what only an election knows:
 *
 * <ul>
 *   <li>A job that begins anew drops what was due before its start. So does one whose next slot fell into its time off.
 *   <li>A slot that was due while this instance was alive runs, however late. Further slots that are older than the
 *       late tolerance when a term begins do not run.
 *   <li>A leader that follows another one runs each of the fixed times since then, until it is on time.
 *   <li>The slots of a pause do not run, and neither do those of a leader that has lacked the job.
 *   <li>A trigger without a description may be another one than the record knows. It is asked as at a start if its slot
 *       is long past, or if it has none left and names a later date.
 * </ul>
 *
 * @param offSince when this instance closed the job before it started it again; {@link Instant#MAX} if it never did
 * @param started when the job was started on this instance
 * @param ranElsewhere until when the former leader has led without the job; {@link Instant#MIN} if it has had it
 * @param taken when the present term has first asked
 * @param beginsAnew whether the candidate has found no other leader when it started the job, and the job has not run
 *     since
 * @param catchesUp whether the job's last run was not this instance's, and the job has not been on time since
 * @param hasRunHere whether this instance has begun a slot of the job
 */
record NextSlot(
        JobTrigger trigger,
        Duration lateTolerance,
        Instant offSince,
        Instant started,
        Instant ranElsewhere,
        Instant taken,
        boolean beginsAnew,
        boolean catchesUp,
        boolean hasRunHere) {
    /**
     * The most slots that are passed over one by one. Beyond that the job loses its rhythm, and the count is too low.
     */
    private static final int PASSED_MAX = 10_000;

    /** Returns the job with its next slot, and without its past pauses. The job must not be paused or running. */
    JobStep.Note of(JobRecord job) {
        Progress progress = job.progress();
        Optional<Instant> resumed = job.control().resumed();
        if (progress.repeat()
                        .filter(repeat -> repeat.slot().isAfter(ranElsewhere))
                        .isPresent()
                && resumed.isEmpty()
                && !beginsAnew) {
            return JobStep.Note.of(job);
        }
        Instant oldest = taken.minus(lateTolerance);
        Instant next = trigger.isDescribed() || hasRunHere ? proposed(job) : ofUnknownTrigger(job);
        Instant floor;
        if (trigger.hasFixedTimes()) {
            boolean isOwed = !next.isBefore(started) && !hasRunInTerm(job);
            boolean wasOff = next.isAfter(offSince) && next.isBefore(started);
            floor = Times.later(ranElsewhere, beginsAnew || wasOff ? started : isOwed ? Instant.MIN : oldest);
        } else {
            floor = Instant.MIN;
            next = Times.later(next, Times.later(oldest, ranElsewhere));
        }
        floor = Times.later(floor, resumed.orElse(floor));
        Instant first = next;
        Instant last = next;
        int passed = 0;
        for (; !next.isAfter(floor); passed++) {
            last = next;
            Instant from = passed < PASSED_MAX ? next : floor;
            next = after(from, from, from);
        }
        SkippedSlots.Reason reason = resumed.isPresent() ? SkippedSlots.Reason.PAUSED : SkippedSlots.Reason.MISSED;
        Optional<SkippedSlots> skipped =
                passed == 0 ? Optional.empty() : Optional.of(new SkippedSlots(first, last, passed, reason));
        JobRecord planned = job.with(job.control().withPauses(List.of()))
                .with(settled(progress, floor, next)
                        .withRepeat(Optional.empty())
                        .withNext(Optional.of(next)))
                .with(skipped.map(job.totals()::plus).orElse(job.totals()));
        return new JobStep.Note(planned, Optional.empty(), skipped, Optional.empty());
    }

    /**
     * Moves the progress over the past fixed times before the next slot, none of which is owed. A later version of the
     * job may have a schedule with the same times, which counts from there and not from the stored next slot.
     */
    private Progress settled(Progress progress, Instant floor, Instant next) {
        Instant through = Stream.of(floor, taken, progress.idleSince())
                .filter(next::isAfter)
                .reduce(progress.through(), Times::later);
        return trigger.hasFixedTimes() ? progress.from(through, progress.idleSince()) : progress;
    }

    private boolean hasRunInTerm(JobRecord job) {
        return job.runs().anyMatch(run -> !run.requested() && !run.began().isBefore(taken));
    }

    /** Returns the next slot, before any is passed over. A stored slot that never comes is asked for again. */
    private Instant proposed(JobRecord job) {
        Progress progress = job.progress();
        Optional<Instant> stored =
                progress.repeat().map(Repeat::slot).or(progress::next).filter(Times.NO_SLOT::isAfter);
        Optional<JobRun> last = job.runs().filter(run -> !run.requested()).findFirst();
        Instant slot = progress.through();
        Instant began =
                last.filter(run -> run.slot().equals(slot)).map(JobRun::began).orElse(slot);
        boolean isNew = stored.isEmpty() && last.isEmpty();
        if (!trigger.hasFixedTimes() && (beginsAnew || isNew)) {
            return first(slot);
        } else if (isNew && !beginsAnew) {
            // The former leader's version may have run this work without a job, so the slots of its time are not owed.
            Instant since = Times.later(slot, taken);
            return after(since, since, since);
        } else if (stored.isPresent()) {
            boolean mayBeOutdated = stored.get().isAfter(taken) && !hasRunHere && !trigger.hasFixedTimes();
            return mayBeOutdated ? checked(stored.get(), progress, last.map(run -> began)) : stored.get();
        }
        if (trigger.hasFixedTimes() && catchesUp) {
            Instant following = after(slot, slot, slot);
            Duration took = last.flatMap(JobRun::duration).orElse(Duration.ZERO);
            // A run that takes longer than its period would never catch up.
            if (slot.plus(took).isBefore(following)) {
                return following;
            }
        }
        return after(slot, began, progress.idleSince());
    }

    /**
     * Returns the next slot of a trigger that may have changed, or have been turned off, since the record was written.
     */
    private Instant ofUnknownTrigger(JobRecord job) {
        Instant next = proposed(job);
        Instant through = job.progress().through();
        if (next.isBefore(started.minus(lateTolerance))) {
            return first(through);
        } else if (next.isBefore(Times.NO_SLOT)) {
            return next;
        }
        // A time that counts from now differs at each call, and would repeat a one-time task under each leader.
        Optional<Instant> date = trigger.first();
        return date.filter(through.plusMillis(1)::isBefore).isPresent() && date.equals(trigger.first())
                ? first(through)
                : next;
    }

    /**
     * Checks a slot that another process has stored, perhaps by an older rule. A changed rule counts from this term.
     *
     * @param began when the last run began; empty if the job has never run
     */
    private Instant checked(Instant stored, Progress progress, Optional<Instant> began) {
        Instant slot = progress.through();
        if (began.isEmpty()) {
            // No description has the initial delay, which may have become shorter.
            return trigger.isDescribed() ? Times.earlier(stored, first(slot)) : first(slot);
        }
        return trigger.isDescribed()
                        || after(slot, began.get(), progress.idleSince()).equals(stored)
                ? stored
                : after(slot, began.get(), Times.later(progress.idleSince(), taken));
    }

    private Instant first(Instant through) {
        return trigger.first()
                .map(first -> Times.earlier(Times.later(first, through.plusMillis(1)), Times.NO_SLOT))
                .orElse(Times.NO_SLOT);
    }

    private Instant after(Instant slot, Instant began, Instant ended) {
        Instant earliest = slot.plus(Schedule.PERIOD_MIN);
        return trigger.after(slot, began, ended)
                .map(next -> Times.earlier(
                        next.isAfter(slot) && trigger.hasFixedTimes() ? next : Times.later(next, earliest),
                        Times.NO_SLOT))
                .orElse(Times.NO_SLOT);
    }
}
