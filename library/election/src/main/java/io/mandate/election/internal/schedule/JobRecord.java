package io.mandate.election.internal.schedule;

import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored state of a scheduled job, which all candidates and operators share. The claim of its latest slot (due
 * time) is stored separately, in a {@link SlotRecord}.
 *
 * @param holder the last term that has taken ownership of the job, and its schedule
 * @param control the operators' pauses and requests
 * @param progress up to which time slots have been run or skipped, and the current run
 * @param totals the counts and the history of finished runs
 */
public record JobRecord(Holder holder, Control control, Progress progress, Totals totals) {
    /**
     * A term that has the job.
     *
     * @param election the job's own, if it is spread
     * @param token 0 if no term has taken the job yet
     * @param schedule the schedule that is in force: see {@link ScheduleText}
     */
    public record Holder(String election, long token, String schedule) {}

    /**
     * A time in which the job had another schedule, or none. It begins where the stretch before it ends.
     *
     * @param schedule see {@link ScheduleText}
     * @param until inclusive
     */
    public record Stretch(String schedule, Instant until) {}

    /**
     * A further run of a slot.
     *
     * @param at when it is due
     * @param until when it is given up; empty for never
     */
    public record Repeat(Instant slot, int attempt, Instant at, Optional<Instant> until) {}

    /**
     * How far the slots are dealt with.
     *
     * @param through all slots up to this time were claimed or counted as skipped, or came before the job existed
     * @param idleSince when the last run of a slot ended: a fixed delay counts from then
     * @param running the run that has begun, and whose end is not recorded
     * @param next the next slot, for readers that do not know the schedule
     * @param stretches come before the holder's schedule. There are none unless slots are due from before a change of
     *     the schedule or a pause
     */
    public record Progress(
            Instant through,
            Instant idleSince,
            Optional<JobRun> running,
            Optional<Repeat> repeat,
            Optional<Instant> next,
            List<Stretch> stretches) {
        public Progress {
            stretches = List.copyOf(stretches);
        }

        /** Returns the progress of a job whose slots begin after this time. */
        static Progress since(Instant begin) {
            return new Progress(begin, begin, Optional.empty(), Optional.empty(), Optional.empty(), List.of());
        }

        Progress from(Instant newThrough, Instant newIdleSince) {
            return new Progress(newThrough, newIdleSince, running, repeat, next, stretches);
        }

        Progress withRunning(Optional<JobRun> run) {
            return new Progress(through, idleSince, run, repeat, next, stretches);
        }

        Progress withRepeat(Optional<Repeat> further) {
            return new Progress(through, idleSince, running, further, next, stretches);
        }

        Progress withNext(Optional<Instant> slot) {
            return new Progress(through, idleSince, running, repeat, slot, stretches);
        }

        Progress withStretches(List<Stretch> changed) {
            return new Progress(through, idleSince, running, repeat, next, changed);
        }
    }

    /**
     * What has become of the runs: see {@link JobStatus}.
     *
     * @param earlier the runs before the last one that {@link RunHistory} has kept, the latest first
     */
    public record Totals(
            Optional<JobRun> last,
            List<NumberedRun> earlier,
            Optional<Instant> lastSuccess,
            long runs,
            long failures,
            long skips) {
        static final Totals NONE = new Totals(Optional.empty(), List.of(), Optional.empty(), 0, 0, 0);

        public Totals {
            earlier = List.copyOf(earlier);
        }

        /** Returns the last run, and then the earlier ones. */
        public List<NumberedRun> history() {
            return Stream.concat(last.map(run -> new NumberedRun(runs, run)).stream(), earlier.stream())
                    .toList();
        }

        private List<NumberedRun> beforeNextRun() {
            return last.map(run -> RunHistory.plus(earlier, new NumberedRun(runs, run)))
                    .orElse(earlier);
        }

        Totals plus(JobRun ended) {
            boolean succeeded = ended.result() == JobRun.Result.SUCCEEDED;
            return new Totals(
                    Optional.of(ended),
                    beforeNextRun(),
                    succeeded ? ended.ended() : lastSuccess,
                    runs + 1,
                    succeeded ? failures : failures + 1,
                    skips);
        }

        Totals plusSkips(long count) {
            return new Totals(last, earlier, lastSuccess, runs, failures, skips + count);
        }
    }

    /**
     * The job after a move: no term has it, and a slot that waits to be repeated is due at once. It keeps the name of
     * its election, which a move that was cut off has to hold again.
     */
    public JobRecord arrived() {
        Optional<Repeat> due = progress.repeat.map(it -> new Repeat(it.slot, it.attempt, it.slot, it.until));
        return heldBy(holder.election, 0).with(progress.withRepeat(due));
    }

    /** Returns the job with the runs of an older copy, if 0.0.3 or 0.0.4 has written it without them since. */
    public JobRecord withHistoryOf(JobRecord seen) {
        if (!totals.earlier.isEmpty() || totals.runs < seen.totals.runs) {
            return this;
        }
        List<NumberedRun> earlier = totals.runs == seen.totals.runs ? seen.totals.earlier : seen.totals.beforeNextRun();
        return with(new Totals(totals.last, earlier, totals.lastSuccess, totals.runs, totals.failures, totals.skips));
    }

    /** The job in the hands of another term. */
    public JobRecord heldBy(String election, long token) {
        return new JobRecord(new Holder(election, token, holder.schedule), control, progress, totals);
    }

    /** The job without what it shows as under way or due again of a run that has ended, or of its earlier attempts. */
    public JobRecord without(JobRun ended) {
        Optional<JobRun> running = progress.running.filter(
                run -> run.requested() || !run.slot().equals(ended.slot()) || run.attempt() > ended.attempt());
        Optional<Repeat> repeat =
                progress.repeat.filter(next -> !next.slot.equals(ended.slot()) || next.attempt > ended.attempt());
        return with(progress.withRunning(running).withRepeat(repeat));
    }

    JobRecord scheduledBy(String schedule) {
        return new JobRecord(new Holder(holder.election, holder.token, schedule), control, progress, totals);
    }

    public JobRecord with(Control changed) {
        return new JobRecord(holder, changed, progress, totals);
    }

    JobRecord with(Progress changed) {
        return new JobRecord(holder, control, changed, totals);
    }

    JobRecord with(Totals changed) {
        return new JobRecord(holder, control, progress, changed);
    }

    /** As users see it. */
    public JobStatus status(String name) {
        return new JobStatus(
                name,
                holder.schedule,
                control.paused(),
                control.requested().isPresent(),
                progress.next.filter(slot -> control.resumed().isEmpty()),
                progress.running,
                totals.last,
                totals.lastSuccess,
                totals.runs,
                totals.failures,
                totals.skips);
    }
}
