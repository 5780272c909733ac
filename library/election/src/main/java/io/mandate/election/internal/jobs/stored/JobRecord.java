package io.mandate.election.internal.jobs.stored;

import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.shared.JobForm;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
 * @param unfinished the slots that were given up, or that run again for an operator
 */
public record JobRecord(Holder holder, Control control, Progress progress, Totals totals, Unfinished unfinished) {
    /**
     * The term that owns the job.
     *
     * @param election the term's election, which is the job's own election if the job is spread
     * @param token 0 if no term has taken the job yet
     * @param schedule the schedule that is in force: see {@code ScheduleText}
     * @param form the form in which the unfinished slots were begun
     */
    public record Holder(String election, long token, String schedule, JobForm form) {}

    /**
     * A past period in which the job had another schedule, or none. It begins where the previous stretch ends.
     *
     * @param schedule see {@code ScheduleText}
     * @param until inclusive
     */
    public record Stretch(String schedule, Instant until) {}

    /**
     * How far the job has got through its slots.
     *
     * @param through all slots up to this time were claimed or counted as skipped, or came before the job existed
     * @param idleSince when the last run of a slot ended: a fixed delay counts from then
     * @param running the run that has begun, and whose end is not recorded
     * @param next the next slot, for readers that do not know the schedule. A job with a trigger has it nowhere else;
     *     it is then empty until the trigger was asked, and {@link Times#NO_SLOT} if the trigger names no time
     * @param stretches the earlier periods, which come before the holder's schedule. There are none unless slots are
     *     due from before a change of the schedule or a pause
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
        public static Progress since(Instant begin) {
            return new Progress(begin, begin, Optional.empty(), Optional.empty(), Optional.empty(), List.of());
        }

        public Progress from(Instant newThrough, Instant newIdleSince) {
            return new Progress(newThrough, newIdleSince, running, repeat, next, stretches);
        }

        public Progress withRunning(Optional<JobRun> run) {
            return new Progress(through, idleSince, run, repeat, next, stretches);
        }

        public Progress withRepeat(Optional<Repeat> further) {
            return new Progress(through, idleSince, running, further, next, stretches);
        }

        public Progress withNext(Optional<Instant> slot) {
            return new Progress(through, idleSince, running, repeat, slot, stretches);
        }

        public Progress withStretches(List<Stretch> changed) {
            return new Progress(through, idleSince, running, repeat, next, changed);
        }
    }

    /**
     * The counts and the history of the job's runs: see {@link JobStatus}.
     *
     * @param earlier the runs before the last one that {@link RunHistory} has kept, the latest first
     * @param skipped the last ranges of slots that have had no run, the latest first
     */
    public record Totals(
            Optional<JobRun> last,
            List<NumberedRun> earlier,
            Optional<Instant> lastSuccess,
            long runs,
            long failures,
            long skips,
            List<SkippedSlots> skipped) {
        public static final Totals NONE = new Totals(Optional.empty(), List.of(), Optional.empty(), 0, 0, 0, List.of());

        public static final int SKIPPED_MAX = 10;

        public Totals {
            earlier = List.copyOf(earlier);
            skipped = List.copyOf(skipped);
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

        public Totals plus(JobRun ended) {
            boolean succeeded = ended.result() == JobRun.Result.SUCCEEDED;
            return new Totals(
                    Optional.of(ended),
                    beforeNextRun(),
                    succeeded ? ended.ended() : lastSuccess,
                    runs + 1,
                    succeeded ? failures : failures + 1,
                    skips,
                    skipped);
        }

        public Totals withRuns(Optional<JobRun> newLast, List<NumberedRun> newEarlier) {
            return new Totals(newLast, newEarlier, lastSuccess, runs, failures, skips, skipped);
        }

        public Totals plusSkips(long count) {
            return new Totals(last, earlier, lastSuccess, runs, failures, skips + count, skipped);
        }

        /** Counts and keeps slots that have had no run. A pause is counted in batches, which become one range. */
        public Totals plus(SkippedSlots slots) {
            List<SkippedSlots> kept = new ArrayList<>(skipped);
            SkippedSlots range = slots;
            if (!kept.isEmpty() && continues(kept.getFirst(), slots)) {
                SkippedSlots before = kept.removeFirst();
                range = new SkippedSlots(before.first(), slots.last(), before.count() + slots.count(), slots.reason());
            }
            kept.addFirst(range);
            return new Totals(
                    last,
                    earlier,
                    lastSuccess,
                    runs,
                    failures,
                    skips + slots.count(),
                    kept.subList(0, Math.min(kept.size(), SKIPPED_MAX)));
        }

        private boolean continues(SkippedSlots before, SkippedSlots slots) {
            return before.reason() == slots.reason()
                    && before.last().isBefore(slots.first())
                    && history().stream()
                            .map(NumberedRun::run)
                            .noneMatch(run -> !run.requested() && run.slot().isAfter(before.last()));
        }

        /** Forgets the skipped slots after a time, which have become due again. */
        public Totals withoutSkippedAfter(Instant time) {
            return new Totals(
                    last,
                    earlier,
                    lastSuccess,
                    runs,
                    failures,
                    skips,
                    skipped.stream()
                            .filter(range -> !range.first().isAfter(time))
                            .toList());
        }
    }

    /**
     * Returns the job as it is after a move: no term owns it, and a slot that waits to be repeated is due at once. The
     * record keeps the name of its election, because an interrupted move has to hold that election again.
     */
    public JobRecord arrived() {
        Optional<Repeat> due = progress.repeat.map(it -> it.dueAt(it.slot()));
        return heldBy(holder.election, 0).with(progress.withRepeat(due));
    }

    /** Returns the job as owned by another term. */
    public JobRecord heldBy(String election, long token) {
        return new JobRecord(
                new Holder(election, token, holder.schedule, holder.form), control, progress, totals, unfinished);
    }

    /** Removes the running or planned attempt of an ended run's slot, unless that attempt is later than the run. */
    public JobRecord without(JobRun ended) {
        Optional<JobRun> running = progress.running.filter(
                run -> run.requested() || !run.slot().equals(ended.slot()) || run.attempt() > ended.attempt());
        Optional<Repeat> repeat =
                progress.repeat.filter(next -> !next.slot().equals(ended.slot()) || next.attempt() > ended.attempt());
        return with(progress.withRunning(running).withRepeat(repeat));
    }

    public JobRecord scheduledBy(String schedule) {
        return new JobRecord(
                new Holder(holder.election, holder.token, schedule, holder.form),
                control,
                progress,
                totals,
                unfinished);
    }

    public JobRecord with(JobForm form) {
        return new JobRecord(
                new Holder(holder.election, holder.token, holder.schedule, form),
                control,
                progress,
                totals,
                unfinished);
    }

    public JobRecord with(Control changed) {
        return new JobRecord(holder, changed, progress, totals, unfinished);
    }

    public JobRecord with(Progress changed) {
        return new JobRecord(holder, control, changed, totals, unfinished);
    }

    public JobRecord with(Totals changed) {
        return new JobRecord(holder, control, progress, changed, unfinished);
    }

    public JobRecord with(Unfinished changed) {
        return new JobRecord(holder, control, progress, totals, changed);
    }

    /** Returns the job with a mark that its run in progress waits for a connection, or without one. */
    public JobRecord with(Unfinished.Wait waits) {
        return with(unfinished.with(waits));
    }

    public JobRecord with(PieceNotes changed) {
        return with(unfinished.with(changed));
    }

    /** Returns the run in progress, and the ended runs that the record keeps. */
    public Stream<JobRun> runs() {
        return Stream.concat(
                progress.running.stream(), totals.history().stream().map(NumberedRun::run));
    }

    /** Returns how many of a slot's first {@code attempts} count towards a limit, which hand-overs do not. */
    public int chargedAttempts(Instant slot, int attempts) {
        return attempts - unfinished.pieces().handOversOf(slot);
    }

    /** Whether a run is on an operator's behalf, and so {@linkplain Unfinished.Extra apart from the schedule}. */
    public boolean isExtra(JobRun run) {
        return run.requested() || unfinished.extraOf(run).isPresent();
    }

    /** Returns the planned or running attempt of a run's slot; empty if the record has none, as for a first attempt. */
    public Optional<Repeat> repeatOf(JobRun run) {
        return isExtra(run)
                ? unfinished.extraOf(run).map(Unfinished.Extra::repeat)
                : progress.repeat.filter(repeat -> repeat.slot().equals(run.slot()));
    }

    /**
     * Returns the unfinished slots as users see them. A slot that an operator has asked to retry is due from the time
     * of the request.
     */
    public UnfinishedSlots unfinishedSlots() {
        List<UnfinishedSlots.Slot> slots = Stream.of(
                        progress.repeat.stream().map(repeat -> shown(repeat, false)),
                        unfinished.extras().stream().map(extra -> shown(extra.repeat(), extra.requested())),
                        unfinished.givenUp().stream()
                                .map(it -> shown(it.slot(), it.requested(), it.attempts(), Optional.empty())))
                .flatMap(some -> some)
                .sorted(Comparator.comparing(UnfinishedSlots.Slot::slot).reversed())
                .toList();
        boolean waits = progress.running.isPresent() && unfinished.waits() != Unfinished.Wait.NONE;
        return new UnfinishedSlots(slots, unfinished.givenUpCount(), waits);
    }

    private UnfinishedSlots.Slot shown(Repeat repeat, boolean requested) {
        return shown(repeat.slot(), requested, repeat.attempt() - 1, Optional.of(repeat.at()));
    }

    private UnfinishedSlots.Slot shown(Instant slot, boolean requested, int attempts, Optional<Instant> next) {
        Optional<Instant> asked = control.retries().stream()
                .filter(retry -> retry.slot().equals(slot))
                .map(Control.Retry::asked)
                .findFirst();
        return new UnfinishedSlots.Slot(slot, requested, attempts, asked.or(() -> next));
    }

    /** Returns the job's status as users see it. */
    public JobStatus status(String name) {
        return new JobStatus(
                name,
                holder.schedule,
                control.paused(),
                control.requested().isPresent(),
                progress.next.filter(slot -> control.resumed().isEmpty() && !slot.equals(Times.NO_SLOT)),
                progress.running,
                totals.last,
                totals.lastSuccess,
                totals.runs,
                totals.failures,
                totals.skips);
    }
}
