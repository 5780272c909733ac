package io.mandate.election.internal.jobs.driver;

import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.jobs.rules.JobFamily;
import io.mandate.election.internal.jobs.rules.PartitionRecords;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The implementation behind the public {@code Jobs}. It shows and controls a partitioned job as one job, by the rule of
 * {@link JobFamily}, and leaves every other job to the {@link JobAdmin}. A request has the same timestamp in all
 * partitions, so they agree on the slots that it affects. Thread-safe.
 */
public final class WholeJobs {
    private final JobAdmin admin;
    private final DeployedCount deployed;

    /** @param delays runs a task after the given number of nanoseconds */
    public WholeJobs(JobAdmin admin, BiConsumer<Long, Runnable> delays) {
        this.admin = admin;
        this.deployed = new DeployedCount(admin, delays);
    }

    /** Runs a task after a delay, for a caller without a running loop. */
    public static void inRealTime(long nanos, Runnable task) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(task);
    }

    /** Returns each job with its partitions, in the order of the names. */
    public CompletableFuture<Map<JobStatus, List<JobStatus>>> list() {
        return admin.records().thenApply(records -> {
            Map<JobStatus, List<JobStatus>> jobs = new LinkedHashMap<>();
            for (JobFamily family : JobFamily.group(records).values()) {
                PartitionRecords shown = family.shown();
                jobs.put(shown.status(), shown.count() == 1 ? List.of() : shown.statuses());
            }
            return jobs;
        });
    }

    /**
     * Reads the job's records, and calls {@code partitioned} if the job has partitions, and otherwise {@code alone}.
     */
    private <T> CompletableFuture<T> either(
            String job, Supplier<CompletableFuture<T>> alone, Function<JobFamily, CompletionStage<T>> partitioned) {
        return admin.family(job, false)
                .thenCompose(found ->
                        found.filter(JobFamily::hasPartitions).map(partitioned).orElseGet(alone));
    }

    private <T> CompletableFuture<T> read(
            String job, Supplier<CompletableFuture<T>> alone, Function<PartitionRecords, T> partitioned) {
        return either(
                job,
                alone,
                family -> family.shown().count() == 1
                        ? alone.get()
                        : CompletableFuture.completedFuture(partitioned.apply(family.shown())));
    }

    public CompletableFuture<JobStatus> status(String job) {
        return read(job, () -> admin.status(job), PartitionRecords::status);
    }

    public CompletableFuture<List<JobStatus>> partitions(String job) {
        return read(job, () -> admin.status(job).thenApply(exists -> List.of()), PartitionRecords::statuses);
    }

    public CompletableFuture<List<NumberedRun>> history(String job) {
        return read(job, () -> admin.history(job), PartitionRecords::history);
    }

    public CompletableFuture<UnfinishedSlots> unfinished(String job) {
        return read(job, () -> admin.unfinished(job), PartitionRecords::unfinished);
    }

    /** Fails with an {@link IllegalStateException} if an instance with this count must not start. */
    public CompletableFuture<Void> checkPartitions(String job, int count) {
        PartitionName first = new PartitionName(job, 0, count);
        return admin.family(job, first.count() > 1)
                .exceptionally(failure -> {
                    throw new StoreException("job '" + job + "' cannot be read: " + Causes.describe(failure), failure);
                })
                .thenAccept(found -> found.flatMap(family -> family.obstacleToStart(count))
                        .ifPresent(why -> {
                            throw new IllegalStateException(why);
                        }));
    }

    public CompletableFuture<JobStatus> runNow(String job) {
        return either(
                job,
                () -> admin.runNow(job),
                family -> deployed.among(family).thenCompose(partitions -> {
                    Instant now = admin.now();
                    return change(partitions.records().keySet(), control -> control.request(now))
                            .thenCompose(requested -> status(job));
                }));
    }

    public CompletableFuture<JobStatus> resume(String job) {
        return either(
                job,
                () -> admin.resume(job),
                family -> deployed.among(family).thenCompose(partitions -> {
                    Instant now = admin.now();
                    return change(partitions.records().keySet(), control -> control.resume(now))
                            .thenCompose(resumed -> status(job));
                }));
    }

    public CompletableFuture<JobStatus> retry(String job, Instant slot) {
        return either(
                job,
                () -> admin.retry(job, slot),
                family -> deployed.among(family).thenCompose(partitions -> {
                    List<String> unfinished = partitions.records().entrySet().stream()
                            .filter(each -> each.getValue().unfinishedSlots().slots().stream()
                                    .anyMatch(open -> open.slot().equals(slot)))
                            .map(Map.Entry::getKey)
                            .toList();
                    JobAdmin.requireUnfinished(job, partitions.unfinished().slots(), slot);
                    return RequestLimits.oneByOne(unfinished, name -> admin.retry(name, slot))
                            .thenCompose(retried -> status(job));
                }));
    }

    public CompletableFuture<JobStatus> pause(String job) {
        return either(job, () -> admin.pause(job), family -> {
            Instant now = admin.now();
            PartitionRecords active = family.shown();
            List<String> running = active.records().entrySet().stream()
                    .filter(each -> !each.getValue().control().paused())
                    .map(Map.Entry::getKey)
                    .toList();
            return change(running, control -> control.pause(now))
                    .thenCompose(paused -> admin.wholeFamily(job))
                    .thenCompose(after -> keepBegunSlot(running, now, after.of(active.count())))
                    .thenCompose(kept -> status(job));
        });
    }

    /**
     * Moves the start of the pause to the latest slot that a partition has begun before its pause was stored, because
     * the other partitions must not skip that slot.
     */
    private CompletionStage<?> keepBegunSlot(List<String> paused, Instant from, PartitionRecords after) {
        return after.lastCommonSlot()
                .filter(from::isBefore)
                .<CompletionStage<?>>map(begun -> change(paused, control -> control.withPauseMoved(from, begun)))
                .orElseGet(() -> CompletableFuture.completedFuture(paused));
    }

    /**
     * Deletes the records of a job and of its partitions. The job's own record is deleted last, because the partitions
     * are found only while that record exists.
     */
    public CompletableFuture<Void> forget(String job) {
        return either(
                job,
                () -> admin.forget(job),
                family -> RequestLimits.oneByOne(
                                family.counts().tailMap(2).values().stream()
                                        .flatMap(partitions -> partitions.records().keySet().stream())
                                        .toList(),
                                admin::forget)
                        .thenCompose(forgotten -> admin.forget(job)));
    }

    private CompletionStage<?> change(Collection<String> partitions, UnaryOperator<Control> change) {
        return RequestLimits.oneByOne(List.copyOf(partitions), name -> admin.change(admin.keys(name), change));
    }
}
