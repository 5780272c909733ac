package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.Control.Pause;
import io.mandate.election.internal.jobs.stored.Control.SharedRequest;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.JobRecord.Stretch;
import io.mandate.election.internal.jobs.stored.PieceNotes;
import io.mandate.election.internal.jobs.stored.Times;
import io.mandate.election.internal.jobs.stored.Unfinished;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The changes that an operator's request makes to the record of one job or partition. Pure. */
public final class Steering {
    private Steering() {}

    /** Returns a partition's record with a request for this partition alone. An open requested slot takes it up. */
    public static JobRecord requestedAlone(JobRecord job, Instant now) {
        Control asked = job.control().request(now);
        return job.with(Undone.openRequests(job).findAny().isPresent() ? asked : asked.with(SharedRequest.alone(now)));
    }

    /** Returns the open slot that was requested of this partition alone, and is no part of a request for all. */
    static Optional<Instant> openAlone(JobRecord job) {
        return job.control()
                .shared()
                .filter(SharedRequest::isAlone)
                .map(SharedRequest::slot)
                .filter(slot -> Undone.openRequests(job).anyMatch(slot::equals));
    }

    /**
     * Returns a partition's record with a requested slot due, unless the slot has succeeded here. A slot that is open
     * for this partition alone takes its place, because the partition would otherwise do its work twice. The change can
     * be repeated.
     */
    public static JobRecord requested(JobRecord job, SharedRequest request, Instant now) {
        Instant slot = request.slot();
        Control control = job.control();
        if (isUnfinished(job, slot) || runs(job, slot)) {
            return job.with(control.retry(slot, now));
        } else if (openAlone(job).isPresent()) {
            return withOpenRetried(job.with(control.with(delivered(request))), now);
        }
        // A later request may have replaced this one in the record, which then has only the run.
        boolean hasArrived = request.isDelivered()
                || control.shared().filter(last -> last.slot().equals(slot)).isPresent()
                || job.runs().anyMatch(run -> run.requested() && run.slot().equals(slot));
        return hasArrived
                ? withOpenRetried(job, now)
                : job.with(control.withoutRequest().request(slot).with(delivered(request)));
    }

    private static JobRecord withOpenRetried(JobRecord job, Instant now) {
        return Undone.openRequests(job)
                .filter(slot -> isUnfinished(job, slot) || runs(job, slot))
                .findFirst()
                .map(slot -> job.with(job.control().retry(slot, now)))
                .orElse(job);
    }

    /**
     * Gives a request that has come during a requested run the slot of that run. Work that counts exactly once then
     * skips what that run has committed, so a double click has one effect.
     *
     * @param run with its result
     */
    static JobRecord joined(JobRecord job, JobRun run) {
        Control rest = job.control().withoutRequest();
        return job.control()
                .requested()
                .filter(asked -> run.requested() && !job.control().isRequestShared())
                .map(asked -> job.with(
                        run.result() == JobRun.Result.SUCCEEDED
                                ? rest.request(run.slot())
                                : rest.retry(run.slot(), asked)))
                .orElse(job);
    }

    public static boolean isUnfinished(JobRecord job, Instant slot) {
        return job.unfinishedSlots().slots().stream()
                .anyMatch(open -> open.slot().equals(slot));
    }

    public static boolean runs(JobRecord job, Instant slot) {
        return job.progress().running().filter(run -> run.slot().equals(slot)).isPresent();
    }

    /** Returns the record without a slot's further attempts and losses; unchanged while the slot runs. */
    public static JobRecord dismissed(JobRecord job, Instant slot) {
        if (runs(job, slot)) {
            return job;
        }
        Progress progress = job.progress();
        Control control = job.control().withoutRequestsOf(slot);
        return job.with(control.shared()
                        .filter(it -> it.slot().equals(slot))
                        .map(it -> control.with(delivered(it)))
                        .orElse(control))
                .with(progress.withRepeat(
                        progress.repeat().filter(next -> !next.slot().equals(slot))))
                .with(job.unfinished().without(slot, true).without(slot, false))
                .with(job.unfinished().pieces().withLost(slot, 0).withHandOvers(slot, 0));
    }

    public static SharedRequest delivered(SharedRequest request) {
        return new SharedRequest(request.slot(), request.count(), true);
    }

    /**
     * Returns a paused record that owes nothing. The pause is moved back over the slots that have not begun, so a
     * leader counts them as skipped, and catching up can still run them.
     */
    public static JobRecord dismissedAll(JobRecord job) {
        if (!job.control().paused()) {
            return job;
        }
        Optional<JobRun> running = job.progress().running();
        Instant through = running.filter(run -> !run.requested())
                .map(run -> Times.later(run.slot(), job.progress().through()))
                .orElse(job.progress().through());
        Control control = job.control();
        Instant from = Times.earlier(control.pauses().get(0).from(), through);
        return new JobRecord(
                job.holder(),
                new Control(
                        List.of(new Pause(from, Optional.empty())),
                        Optional.empty(),
                        List.of(),
                        control.shared().map(Steering::delivered)),
                job.progress()
                        .from(through, job.progress().idleSince())
                        .withRunning(Optional.empty())
                        .withRepeat(Optional.empty()),
                running.map(run -> job.totals()
                                .plus(JobRuns.ended(
                                        run, Optional.empty(), JobRun.Result.CUT_OFF, "an operator has dismissed it")))
                        .orElse(job.totals()),
                new Unfinished(
                        List.of(), List.of(), job.unfinished().givenUpCount(), Unfinished.Wait.NONE, PieceNotes.NONE));
    }

    /** Whether an exactly-once job would lose slots for good if it went on with its next one. */
    public static boolean losesSlotsOfPause(JobRecord job, Instant now) {
        String schedule = job.holder().schedule();
        if (!job.control().paused() || !job.holder().form().isExactlyOnce() || ScheduleText.isDelay(schedule)) {
            return false;
        }
        Instant since = job.control().pausedSince().orElse(job.progress().through());
        return ScheduleText.slotsOf(schedule)
                .map(slots -> !slots.apply(since).isAfter(now))
                .orElse(true);
    }

    /**
     * Returns a paused record resumed, with all slots after {@code last} due, even if a leader has counted them as
     * skipped. The slots of the pause up to then stay skipped.
     */
    public static JobRecord caughtUp(JobRecord job, Instant last, Instant now) {
        String schedule = job.holder().schedule();
        if (!job.control().paused() || ScheduleText.isDelay(schedule)) {
            return job.with(job.control().resume(now));
        }
        List<Pause> pauses = job.control().pauses().stream()
                .filter(pause -> pause.from().isBefore(last))
                .map(pause -> new Pause(
                        pause.from(), Optional.of(Times.earlier(pause.until().orElse(last), last))))
                .toList();
        List<Stretch> stretches = job.progress().stretches().stream()
                .map(each -> new Stretch(each.schedule(), Times.earlier(each.until(), last)))
                .toList();
        Progress progress = job.progress()
                .from(
                        Times.earlier(job.progress().through(), last),
                        job.progress().idleSince())
                .withStretches(stretches);
        // The next slot tells that this count owes slots, if it is paused again before a leader has seen the change.
        Optional<Instant> next = Stream.concat(
                        progress.next().stream(),
                        ScheduleText.slotsOf(schedule).map(slots -> slots.apply(last)).stream())
                .min(Instant::compareTo);
        return job.with(job.control().withPauses(pauses))
                .with(progress.withNext(next))
                .with(job.totals().withoutSkippedAfter(last));
    }
}
