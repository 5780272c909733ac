package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Holder;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.JobRecord.Totals;
import io.mandate.election.internal.jobs.stored.Unfinished;
import io.mandate.election.internal.shared.JobForm;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The records of one job for every count of partitions that it has had, and the rule that keeps two counts from running
 * the same slot (invariant J9). Pure and immutable.
 *
 * <p>Each partition is a job with a record of its own. The job's own record is the only partition of the count 1. A
 * count <em>rests</em> if all its partitions are paused and have finished their slots from before the pause. <b>A count
 * is started or resumed only while all others rest.</b> A new count's records begin paused, so it runs only the slots
 * after an operator's resume.
 *
 * <p>A job that begins with partitions needs no resume. Its first instance creates the job's own record as a
 * {@link #placeholder}, so if instances start with different counts, the first to create it wins. The placeholder is
 * paused, so it also stops instances without partitions, whatever their release.
 *
 * @param counts the partitions of each count that has a record
 */
public record JobFamily(String name, SortedMap<Integer, PartitionRecords> counts) {
    private static final String BEING_FORGOTTEN = "being forgotten";

    /** Groups the records of an election by their jobs, in the order of the jobs' names. */
    public static SortedMap<String, JobFamily> group(Map<String, JobRecord> records) {
        Map<String, Map<Integer, Map<String, JobRecord>>> sorted = new HashMap<>();
        records.entrySet().stream()
                .sorted(Comparator.comparingInt(
                        record -> PartitionName.of(record.getKey()).index()))
                .forEach(record -> {
                    PartitionName partition = PartitionName.of(record.getKey());
                    boolean isOfJob = records.containsKey(partition.job());
                    sorted.computeIfAbsent(isOfJob ? partition.job() : record.getKey(), job -> new HashMap<>())
                            .computeIfAbsent(isOfJob ? partition.count() : 1, count -> new LinkedHashMap<>())
                            .put(record.getKey(), record.getValue());
                });
        SortedMap<String, JobFamily> families = new TreeMap<>();
        sorted.forEach((job, byCount) -> {
            SortedMap<Integer, PartitionRecords> counts = new TreeMap<>();
            byCount.forEach((count, partitions) -> counts.put(count, new PartitionRecords(job, count, partitions)));
            families.put(job, new JobFamily(job, counts));
        });
        return families;
    }

    /** Returns the job's own record for a job that has partitions from its beginning. */
    public static JobRecord placeholder(int count, Instant since) {
        return new JobRecord(
                new Holder("", 0, textOf(count), JobForm.UNKNOWN),
                Control.NONE.pause(Instant.EPOCH),
                Progress.since(since),
                Totals.NONE,
                Unfinished.NONE);
    }

    /** Marks a job's own record, so that no instance creates partitions which would outlast that record. */
    public static JobRecord beingForgotten(JobRecord own) {
        return own.scheduledBy(BEING_FORGOTTEN);
    }

    public boolean isBeingForgotten() {
        return own().holder().schedule().equals(BEING_FORGOTTEN);
    }

    private static String textOf(int count) {
        return count + " partitions";
    }

    public PartitionRecords of(int count) {
        return counts.getOrDefault(count, new PartitionRecords(name, count, Map.of()));
    }

    /** Returns the job's own record. */
    public JobRecord own() {
        return of(1).records().values().iterator().next();
    }

    /** Returns the names of all records, the job's own first. */
    public List<String> names() {
        return counts.values().stream()
                .flatMap(count -> count.records().keySet().stream())
                .toList();
    }

    public boolean hasPartitions() {
        return counts.lastKey() > 1;
    }

    /** Returns the count that operators see: the count that is not paused, or else the count that has run last. */
    public PartitionRecords shown() {
        Comparator<PartitionRecords> order = Comparator.comparing((PartitionRecords each) -> !each.isPaused())
                .thenComparing(each -> each.lastBegun().map(JobRun::began).orElse(Instant.MIN))
                .thenComparingInt(PartitionRecords::count);
        return counts.values().stream().max(order).orElseThrow();
    }

    /** Returns the request that some partitions of a count may not have got, because the store has failed midway. */
    public Optional<Instant> undelivered(int count) {
        return own().control()
                .shared()
                .filter(it -> it.count() == count && !it.isDelivered())
                .map(Control.SharedRequest::slot);
    }

    /** Returns the slot that a request to run this count continues; empty if the request adds a slot. */
    public Optional<Instant> openRequest(int count) {
        return undelivered(count)
                .or(() -> of(count).records().values().stream()
                        .flatMap(each -> Undone.openRequests(each)
                                .filter(slot ->
                                        count == 1 || !Steering.openAlone(each).equals(Optional.of(slot))))
                        .min(Instant::compareTo));
    }

    /** Returns the progress of the {@linkplain #shown shown} count. */
    public JobProgress progress() {
        PartitionRecords shown = shown();
        JobProgress its = Undone.of(shown.records(), false);
        return new JobProgress(
                its.runs(),
                its.usual(),
                its.unfinishedSince(),
                its.failedSlots(),
                shown.behind(),
                its.lost(),
                openRequest(shown.count()),
                its.pausedPartitions());
    }

    /** Returns the unfinished slots of the {@linkplain #shown shown} count, among them an {@link #undelivered} one. */
    public UnfinishedSlots unfinished() {
        PartitionRecords shown = shown();
        UnfinishedSlots its = shown.unfinished();
        Stream<UnfinishedSlots.Slot> request = undelivered(shown.count())
                .filter(slot ->
                        its.slots().stream().noneMatch(known -> known.slot().equals(slot)))
                .map(slot -> new UnfinishedSlots.Slot(slot, true, 0, Optional.empty()))
                .stream();
        return new UnfinishedSlots(
                Stream.concat(request, its.slots().stream())
                        .sorted(Comparator.comparing(UnfinishedSlots.Slot::slot).reversed())
                        .toList(),
                its.givenUp(),
                its.waitsForConnection());
    }

    /** Returns the slots that are unfinished, or have lost pieces. */
    public List<Instant> undoneSlots() {
        return Stream.concat(
                        unfinished().slots().stream().map(UnfinishedSlots.Slot::slot),
                        progress().lost().stream().map(JobProgress.Lost::slot))
                .distinct()
                .toList();
    }

    /** Whether the records that a request to this count is meant for are yet to be created. */
    public boolean lacksRecords(int count) {
        return count > 1
                ? !of(count).isComplete()
                : !hasPartitions()
                        && IntStream.rangeClosed(2, PartitionName.COUNT_MAX).anyMatch(this::isFirst);
    }

    /** Says why an instance with this count must not start, and what to do; empty if the instance may start. */
    public Optional<String> obstacleToStart(int count) {
        return count > 1 && !of(count).isPaused() ? Optional.empty() : obstacleToRun(count);
    }

    /** Says why this count must not begin to run slots, and what to do; empty if the count may run. */
    public Optional<String> obstacleToRun(int count) {
        Optional<String> starting = IntStream.rangeClosed(2, PartitionName.COUNT_MAX)
                .filter(other -> other != count && isFirst(other) && !of(other).isComplete())
                .mapToObj(other -> "an instance with " + other + " has not finished its first start. Start one with "
                        + other + ", or stop all those instances and forget the job")
                .findFirst();
        return counts.values().stream()
                .filter(other -> other.count() != count)
                .flatMap(other -> unrest(other).stream())
                .findFirst()
                .or(() -> starting)
                .map(why -> "job '" + name + "' cannot run with " + words(count) + ", because " + why);
    }

    private Optional<String> unrest(PartitionRecords other) {
        if (!other.isPaused()) {
            return Optional.of("it runs with " + words(other.count()) + ". To change that, pause the job between two"
                    + " slots, wait until its runs have ended, deploy, and resume it. A rollback takes the same steps");
        }
        return other.unfinishedWork()
                .or(() -> undelivered(other.count())
                        .map(slot -> "the requested slot " + slot + " has not reached all partitions"))
                .map(work -> work + ". With instances that have " + words(other.count())
                        + ", let that finish, by a retry or by resuming the job meanwhile."
                        + " If their release is faulty, deploy a sound one with that count. To leave the work"
                        + " undone instead, use mandate jobs --dismiss-all or Jobs.dismissAll");
    }

    /** Returns a partition count in words for messages: "no partitions" or "16 partitions". */
    public static String words(int count) {
        return count == 1 ? "no partitions" : textOf(count);
    }

    /** Whether the job has begun with this count, and has had no other. */
    private boolean isFirst(int count) {
        return own().holder().schedule().equals(textOf(count))
                && counts.keySet().stream().allMatch(each -> each == 1 || each == count);
    }

    /** Returns when the job's latest pause began. Counts that rest have been paused for longer. */
    Optional<Instant> pausedSince() {
        return counts.values().stream()
                .flatMap(count -> count.records().values().stream())
                .flatMap(each -> each.control().pausedSince().stream())
                .max(Instant::compareTo);
    }

    /**
     * Returns the record with which the missing partitions of a count begin. They share the job's pause, so that they
     * can catch up on it.
     */
    public JobRecord newPartition(int count, JobPolicy policy, Instant now) {
        PartitionRecords present = of(count);
        boolean isFirst = isFirst(count);
        boolean hasRun = present.records().values().stream()
                .anyMatch(each -> each.holder().token() != 0);
        // All partitions of a new job must have the same first slot, whichever instance creates them.
        Instant since = isFirst && !hasRun ? own().progress().through() : now;
        JobRules rules = new JobRules(policy);
        JobRecord created = rules.withNext(rules.current(Optional.empty(), Optional.empty(), since, now));
        boolean isPaused = present.records().isEmpty() ? !isFirst : present.isPaused();
        return isPaused ? created.with(Control.NONE.pause(pausedSince().orElse(since))) : created;
    }
}
