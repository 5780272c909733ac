package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.Times;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The records of a job's partitions for one count, and what they say about the job as a whole. Pure and immutable.
 *
 * @param records by the partitions' names, in the order of their indexes
 */
public record PartitionRecords(String job, int count, Map<String, JobRecord> records) {
    /** The whole job's history shows at most this many recent runs, and at most this many earlier failures. */
    private static final int RUNS_SHOWN_MAX = 30;

    boolean isComplete() {
        return records.size() == count;
    }

    /** Returns whether all partitions are paused; true also if there is no record. */
    public boolean isPaused() {
        return records.values().stream().allMatch(each -> each.control().paused());
    }

    /** Describes a run or a slot that a paused partition has yet to finish; empty if there is none. */
    Optional<String> unfinishedWork() {
        return records.entrySet().stream()
                .flatMap(
                        each -> unfinishedWork(each.getValue()).map(work -> "'" + each.getKey() + "' " + work).stream())
                .findFirst();
    }

    private static Optional<String> unfinishedWork(JobRecord paused) {
        Optional<Instant> owed = paused.progress()
                .next()
                .filter(slot -> !ScheduleText.isDelay(paused.holder().schedule())
                        && !paused.control().isPausedBefore(slot));
        Optional<Instant> open = paused.unfinishedSlots().slots().stream()
                .filter(slot -> slot.nextAttempt().isPresent())
                .map(UnfinishedSlots.Slot::slot)
                .findFirst();
        return paused.progress()
                .running()
                .map(run -> "still runs the slot " + run.slot())
                .or(() -> open.or(paused.control()::requested)
                        .or(() -> owed)
                        .map(slot -> "has not finished the slot " + slot));
    }

    /** Returns the run that has begun last. */
    Optional<JobRun> lastBegun() {
        return runs().max(Comparator.comparing(JobRun::began));
    }

    /**
     * Returns the latest slot of the schedule that any partition has begun. Empty for a fixed delay, because its
     * partitions have no common slots.
     */
    public Optional<Instant> lastCommonSlot() {
        boolean hasDelay = records.values().stream()
                .anyMatch(each -> ScheduleText.isDelay(each.holder().schedule()));
        return runs().filter(run -> !run.requested() && !hasDelay)
                .map(JobRun::slot)
                .max(Instant::compareTo);
    }

    /** Returns the slots in the partitions' histories that other partitions have neither begun nor skipped. */
    List<JobProgress.Behind> behind() {
        List<Instant> reached = records.values().stream()
                .map(each -> each.progress()
                        .running()
                        .filter(run -> !run.requested())
                        .map(run -> Times.later(run.slot(), each.progress().through()))
                        .orElse(each.progress().through()))
                .toList();
        return records.values().stream()
                .filter(each -> !ScheduleText.isDelay(each.holder().schedule()))
                .flatMap(JobRecord::runs)
                .filter(run -> !run.requested())
                .map(JobRun::slot)
                .distinct()
                .sorted(Comparator.reverseOrder())
                .map(slot -> new JobProgress.Behind(
                        slot, (int) reached.stream().filter(slot::isAfter).count()))
                .filter(slot -> count > 1 && slot.partitions() > 0)
                .toList();
    }

    private Stream<JobRun> runs() {
        return records.values().stream()
                .flatMap(each -> Stream.concat(each.progress().running().stream(), each.totals().last().stream()));
    }

    /** Returns the status of each partition. */
    public List<JobStatus> statuses() {
        return records.entrySet().stream()
                .map(each -> each.getValue().status(each.getKey()))
                .toList();
    }

    /** Returns the status of the whole job, as {@link JobStatus} describes it. */
    public JobStatus status() {
        List<JobStatus> all = statuses();
        if (count == 1) {
            return all.get(0);
        }
        Comparator<JobRun> worst = Comparator.comparing((JobRun run) -> run.result() != JobRun.Result.SUCCEEDED)
                .thenComparing(run -> !run.failure().isEmpty())
                .thenComparing(JobRun::began);
        return new JobStatus(
                job,
                all.get(0).schedule(),
                isPaused(),
                all.stream().anyMatch(JobStatus::runRequested),
                each(all, JobStatus::nextSlot).min(Instant::compareTo),
                each(all, JobStatus::running).min(Comparator.comparing(JobRun::began)),
                each(all, JobStatus::lastRun).max(worst),
                each(all, JobStatus::lastSuccess)
                        .min(Instant::compareTo)
                        .filter(oldest -> each(all, JobStatus::lastSuccess).count() == all.size()),
                all.stream().mapToLong(JobStatus::runs).sum(),
                all.stream().mapToLong(JobStatus::failures).sum(),
                all.stream().mapToLong(JobStatus::skips).sum());
    }

    private static <T> Stream<T> each(List<JobStatus> all, Function<JobStatus, Optional<T>> field) {
        return all.stream().map(field).flatMap(Optional::stream);
    }

    /**
     * Returns each slot that is unfinished in any partition, with its highest attempt count and earliest next attempt.
     */
    public UnfinishedSlots unfinished() {
        List<UnfinishedSlots> all =
                records.values().stream().map(JobRecord::unfinishedSlots).toList();
        Map<Instant, UnfinishedSlots.Slot> slots = new TreeMap<>(Comparator.reverseOrder());
        all.stream()
                .flatMap(each -> each.slots().stream())
                .forEach(slot -> slots.merge(slot.slot(), slot, PartitionRecords::merged));
        return new UnfinishedSlots(
                List.copyOf(slots.values()),
                all.stream().mapToLong(UnfinishedSlots::givenUp).sum(),
                all.stream().anyMatch(UnfinishedSlots::waitsForConnection));
    }

    private static UnfinishedSlots.Slot merged(UnfinishedSlots.Slot one, UnfinishedSlots.Slot other) {
        return new UnfinishedSlots.Slot(
                one.slot(),
                one.requested(),
                Math.max(one.attempts(), other.attempts()),
                Stream.concat(one.nextAttempt().stream(), other.nextAttempt().stream())
                        .min(Instant::compareTo));
    }

    /** Returns the latest runs of all partitions, and earlier failures. Each has its number within its partition. */
    public List<NumberedRun> history() {
        if (count == 1) {
            return records.values().iterator().next().totals().history();
        }
        List<NumberedRun> all = records.values().stream()
                .flatMap(each -> each.totals().history().stream())
                .sorted(Comparator.comparing((NumberedRun each) -> each.run().began())
                        .reversed())
                .toList();
        Stream<NumberedRun> failures = all.stream()
                .skip(RUNS_SHOWN_MAX)
                .filter(each -> each.run().result() != JobRun.Result.SUCCEEDED
                        || !each.run().failure().isEmpty())
                .limit(RUNS_SHOWN_MAX);
        return Stream.concat(all.stream().limit(RUNS_SHOWN_MAX), failures).toList();
    }

    /** Returns the last ranges of slots that some partition has skipped, the latest first. */
    public List<SkippedSlots> skipped() {
        return records.values().stream()
                .flatMap(each -> each.totals().skipped().stream())
                .distinct()
                .sorted(Comparator.comparing(SkippedSlots::last).reversed())
                .limit(JobRecord.Totals.SKIPPED_MAX)
                .toList();
    }
}
