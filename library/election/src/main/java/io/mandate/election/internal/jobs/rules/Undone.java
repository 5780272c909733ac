package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.PieceNotes;
import io.mandate.election.internal.jobs.stored.Unfinished;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives from the records of a job or of its partitions what is under way, and what is left undone. Pure. */
public final class Undone {
    private static final int SLOW_FACTOR = 3;
    private static final Duration SLOW_MARGIN = Duration.ofMinutes(1);

    /** Runs that span less may hold a nightly peak only once. */
    private static final Duration OUTLIER_SPAN = Duration.ofHours(36);

    /** How long one piece may take while the job has no successful run to compare with. */
    public static final Duration FIRST_PIECES_MAX = Duration.ofMinutes(5);

    private Undone() {}

    /**
     * Returns the progress of the records, which are given by the names of their jobs or partitions.
     *
     * @param needsEachSlot whether the job is known to catch up, so that no slot makes up for another
     */
    public static JobProgress of(Map<String, JobRecord> records, boolean needsEachSlot) {
        Collection<JobRecord> all = records.values();
        Stream<Instant> open =
                all.stream().flatMap(job -> countedSlots(job, needsEachSlot)).map(UnfinishedSlots.Slot::slot);
        Stream<Instant> running =
                all.stream().flatMap(job -> job.progress().running().stream()).map(JobRun::slot);
        Map<Instant, Integer> lost = new TreeMap<>(Comparator.reverseOrder());
        all.forEach(job ->
                job.unfinished().pieces().lost().forEach(it -> lost.merge(it.slot(), it.pieces(), Integer::sum)));
        return new JobProgress(
                records.entrySet().stream()
                        .flatMap(each -> running(each.getKey(), each.getValue()).stream())
                        .toList(),
                all.stream().flatMap(job -> usual(job).stream()).max(Duration::compareTo),
                Stream.concat(running, open).min(Instant::compareTo),
                (int) all.stream()
                        .flatMap(job -> failedSlots(job, needsEachSlot))
                        .distinct()
                        .count(),
                List.of(),
                lost.entrySet().stream()
                        .map(each -> new JobProgress.Lost(each.getKey(), each.getValue()))
                        .toList(),
                all.stream().flatMap(Undone::openRequests).min(Instant::compareTo),
                (int) all.stream().filter(job -> job.control().paused()).count());
    }

    private static Stream<Instant> failedSlots(JobRecord job, boolean needsEachSlot) {
        return countedSlots(job, needsEachSlot)
                .filter(slot -> job.chargedAttempts(slot.slot(), slot.attempts()) > 0
                        || slot.nextAttempt().isEmpty())
                .map(UnfinishedSlots.Slot::slot);
    }

    /** Leaves out the failures of a job without retries that a later success has made good. */
    private static Stream<UnfinishedSlots.Slot> countedSlots(JobRecord job, boolean needsEachSlot) {
        Optional<JobRun> success = successes(job).max(Comparator.comparing(JobRun::slot));
        return job.unfinishedSlots().slots().stream()
                .filter(slot -> needsEachSlot
                        || slot.nextAttempt().isPresent()
                        || job.chargedAttempts(slot.slot(), slot.attempts()) > 1
                        || success.filter(run -> run.slot().isAfter(slot.slot()))
                                .isEmpty());
    }

    /** Returns the requested slots that run, or wait for their first or a further attempt. */
    static Stream<Instant> openRequests(JobRecord job) {
        return Stream.of(
                        job.progress().running().filter(JobRun::requested).map(JobRun::slot).stream(),
                        job.unfinishedSlots().slots().stream()
                                .filter(slot ->
                                        slot.requested() && slot.nextAttempt().isPresent())
                                .map(UnfinishedSlots.Slot::slot),
                        job.control().requested().stream())
                .flatMap(slots -> slots);
    }

    private static Optional<JobProgress.Running> running(String name, JobRecord job) {
        Unfinished.Wait waits = job.unfinished().waits();
        PieceNotes.Position at =
                job.unfinished().pieces().position().orElse(new PieceNotes.Position(0, "", Optional.empty()));
        return job.progress()
                .running()
                .map(run -> new JobProgress.Running(
                        name,
                        run,
                        waits != Unfinished.Wait.NONE,
                        at.done(),
                        at.piece(),
                        at.since(),
                        slowAfter(job)
                                .map(run.began()::plus)
                                .or(() -> at.since().map(since -> since.plus(FIRST_PIECES_MAX)))
                                .filter(limit -> waits != Unfinished.Wait.BEFORE_WORK)));
    }

    /** Returns after how long a run counts as slow; empty if the job has no successful run to compare with. */
    public static Optional<Duration> slowAfter(JobRecord job) {
        return longestRun(job).map(longest -> longest.multipliedBy(SLOW_FACTOR).plus(SLOW_MARGIN));
    }

    /**
     * Returns the longest first attempt that has succeeded. The very longest is left out if the runs span days, so that
     * one night's hang does not hide the next for weeks.
     */
    private static Optional<Duration> longestRun(JobRecord job) {
        List<JobRun> whole = successesAtOnce(job).toList();
        boolean spansDays = whole.size() > 2
                && Duration.between(whole.getLast().began(), whole.get(0).began())
                                .compareTo(OUTLIER_SPAN)
                        > 0;
        return whole.stream()
                .flatMap(run -> run.duration().stream())
                .sorted(Comparator.reverseOrder())
                .skip(spansDays ? 1 : 0)
                .findFirst();
    }

    /**
     * Returns the {@linkplain #longestRun longest run}, or the median time from a slot to its success if that is
     * longer, as it is for runs that wait for their turn. The longest time from a slot would include each outage.
     */
    private static Optional<Duration> usual(JobRecord job) {
        List<Duration> sinceSlots = successesAtOnce(job)
                .map(run -> run.lateness().plus(run.duration().orElse(Duration.ZERO)))
                .sorted()
                .toList();
        return Stream.concat(
                        longestRun(job).stream(),
                        sinceSlots.stream()
                                .skip(Math.max(0, sinceSlots.size() - 1) / 2)
                                .limit(1))
                .max(Duration::compareTo);
    }

    /** A later attempt may have done only the rest of its slot, and has waited for a retry. */
    private static Stream<JobRun> successesAtOnce(JobRecord job) {
        return successes(job).filter(run -> run.attempt() == 1);
    }

    private static Stream<JobRun> successes(JobRecord job) {
        return job.runs().filter(run -> run.result() == JobRun.Result.SUCCEEDED);
    }
}
