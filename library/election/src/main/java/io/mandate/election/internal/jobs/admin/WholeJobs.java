package io.mandate.election.internal.jobs.admin;

import io.mandate.election.JobProgress;
import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import io.mandate.election.SkippedSlots;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.jobs.admin.DeployedCount.Found;
import io.mandate.election.internal.jobs.rules.JobFamily;
import io.mandate.election.internal.jobs.rules.PartitionRecords;
import io.mandate.election.internal.jobs.rules.Steering;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * The implementation behind the public {@code Jobs}. It shows and controls a partitioned job as one job, by the rule of
 * {@link JobFamily}, of which a job without partitions is the simplest case. A request has the same timestamp in all
 * partitions, so they agree on the slots that it affects. Thread-safe.
 */
public final class WholeJobs {
    private final JobAdmin admin;
    private final DeployedCount deployed;
    private final RunRequests requests;
    private final Dismissals dismissals;

    /** @param delays runs a task after the given number of nanoseconds */
    public WholeJobs(JobAdmin admin, BiConsumer<Long, Runnable> delays) {
        this.admin = admin;
        this.deployed = new DeployedCount(admin, delays);
        this.requests = new RunRequests(admin);
        this.dismissals = new Dismissals(admin, deployed);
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

    public CompletableFuture<JobStatus> status(String job) {
        return admin.family(job).thenApply(family -> family.shown().status());
    }

    public CompletableFuture<List<JobStatus>> partitions(String job) {
        return admin.family(job)
                .thenApply(JobFamily::shown)
                .thenApply(shown -> shown.count() == 1 ? List.of() : shown.statuses());
    }

    public CompletableFuture<Boolean> hasHadPartitions(String job) {
        return admin.family(job).thenApply(JobFamily::hasPartitions);
    }

    public CompletableFuture<List<NumberedRun>> history(String job) {
        return admin.family(job).thenApply(family -> family.shown().history());
    }

    public CompletableFuture<List<SkippedSlots>> skipped(String job) {
        return admin.family(job).thenApply(family -> family.shown().skipped());
    }

    public CompletableFuture<UnfinishedSlots> unfinished(String job) {
        return admin.family(job).thenApply(JobFamily::unfinished);
    }

    public CompletableFuture<List<Instant>> undoneSlots(String job) {
        return admin.family(job).thenApply(JobFamily::undoneSlots);
    }

    public CompletableFuture<JobProgress> progress(String job) {
        return admin.family(job).thenApply(JobFamily::progress);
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
        Instant now = admin.now();
        return toRun(job, (found, names) -> {
            if (found.family().lacksRecords(found.count())) {
                throw new RefusedRequestException("job '" + job
                        + "' does not have all its partitions yet: try again when an instance has started");
            } else if (found.count() == 1) {
                return admin.change(admin.keys(job), control -> control.request(now));
            }
            return found.family().name().equals(job) ? requests.runNow(found) : requests.runAlone(found, job);
        });
    }

    public CompletableFuture<JobStatus> retry(String job, Instant slot) {
        Objects.requireNonNull(slot, "slot");
        return toRun(job, (found, names) -> {
            if (found.family().name().equals(job)
                    && found.family().undelivered(found.count()).equals(Optional.of(slot))) {
                return requests.retry(found, slot);
            } else if (names.size() == 1) {
                return admin.retry(job, slot);
            }
            JobAdmin.requireUnfinished(job, found.partitions().unfinished().slots(), slot);
            List<String> unfinished = found.partitions().records().entrySet().stream()
                    .filter(each -> Steering.isUnfinished(each.getValue(), slot))
                    .map(Map.Entry::getKey)
                    .toList();
            return RequestLimits.oneByOne(unfinished, name -> admin.retry(name, slot));
        });
    }

    public CompletableFuture<JobStatus> resume(String job, boolean maySkip) {
        return toRun(job, (found, names) -> {
            Instant now = admin.now();
            if (!maySkip
                    && names.stream()
                            .map(found.partitions().records()::get)
                            .anyMatch(record -> Steering.losesSlotsOfPause(record, now))) {
                throw new RefusedRequestException("slots of the exactly-once job '" + job
                        + "' have passed in its pause: say whether to catch up on them (--catch-up), or to"
                        + " skip them for good (--skip)");
            }
            return admin.steerAll(
                    names, (name, stored) -> stored.with(stored.control().resume(now)));
        });
    }

    public CompletableFuture<JobStatus> resumeAndCatchUp(String job) {
        return toRun(
                job,
                (found, names) -> admin.wholeFamily(found.family().name())
                        .thenCompose(admin::begunSlots)
                        .thenCompose(begun -> {
                            JobRecord paused = names.stream()
                                    .map(found.partitions().records()::get)
                                    .filter(record -> record.control().paused())
                                    .findFirst()
                                    .orElseThrow(() -> new RefusedRequestException(
                                            "job '" + job + "' is not paused, so it has no pause to catch up on"));
                            begun.obstacle(paused).ifPresent(why -> {
                                throw new RefusedRequestException(why);
                            });
                            Instant now = admin.now();
                            return admin.steerAll(
                                    names,
                                    (name, stored) -> Steering.caughtUp(
                                            stored, begun.startOf(found.count(), name, stored, now), now));
                        }));
    }

    /**
     * Carries out a request that can make a job or a single partition run, if its count may run.
     *
     * @param request gets the names of the records that the request is meant for
     */
    private CompletableFuture<JobStatus> toRun(
            String name, BiFunction<Found, Collection<String>, CompletionStage<?>> request) {
        return familyWith(name)
                .thenCompose(deployed::among)
                .thenCompose(found -> {
                    Set<String> names = found.partitions().records().keySet();
                    boolean isWhole = found.family().name().equals(name);
                    if (!isWhole && !names.contains(name)) {
                        throw new RefusedRequestException("'" + name + "' cannot run, because its job runs with "
                                + JobFamily.words(found.count()) + ": name one of those, or the job");
                    }
                    return request.apply(found, isWhole ? names : List.of(name));
                })
                .thenCompose(done -> status(name));
    }

    /** Reads a job, or the whole job that a partition belongs to. */
    private CompletableFuture<JobFamily> familyWith(String name) {
        String job = PartitionName.of(name).job();
        return job.equals(name)
                ? admin.family(name)
                : admin.family(job, true)
                        .thenCompose(
                                found -> found.filter(family -> family.names().contains(name))
                                        .map(CompletableFuture::completedFuture)
                                        .orElseGet(() -> admin.family(name)));
    }

    /** For a job without partitions, this needs no right but to write the job's record. */
    public CompletableFuture<JobStatus> pause(String job) {
        return admin.family(job)
                .thenCompose(family -> family.hasPartitions()
                        ? pause(family).thenCompose(kept -> status(job))
                        : admin.change(admin.keys(job), control -> control.pause(admin.now())));
    }

    private CompletionStage<?> pause(JobFamily job) {
        Instant now = admin.now();
        PartitionRecords active = job.shown();
        List<String> running = active.records().entrySet().stream()
                .filter(each -> !each.getValue().control().paused())
                .map(Map.Entry::getKey)
                .toList();
        return admin.steerAll(
                        running, (name, stored) -> stored.with(stored.control().pause(now)))
                .thenCompose(paused -> admin.family(job.name()))
                .thenCompose(after -> keepBegunSlot(running, now, after.of(active.count())));
    }

    /**
     * Moves the start of the pause to the latest slot that a partition has begun before its pause was stored, because
     * the other partitions must not skip that slot.
     */
    private CompletionStage<?> keepBegunSlot(List<String> paused, Instant from, PartitionRecords after) {
        return after.lastCommonSlot()
                .filter(begun -> after.count() > 1 && from.isBefore(begun))
                .<CompletionStage<?>>map(begun -> admin.steerAll(
                        paused, (name, stored) -> stored.with(stored.control().withPauseMoved(from, begun))))
                .orElseGet(() -> CompletableFuture.completedFuture(paused));
    }

    public CompletableFuture<JobStatus> dismiss(String job, Instant slot) {
        Objects.requireNonNull(slot, "slot");
        return admin.family(job)
                .thenCompose(family -> dismissals.dismiss(family, slot))
                .thenCompose(done -> status(job));
    }

    public CompletableFuture<JobStatus> dismissAll(String job) {
        return admin.family(job).thenCompose(dismissals::dismissAll).thenCompose(done -> status(job));
    }

    /** Deletes the records of a job and of its partitions. A job without partitions may have an unreadable record. */
    public CompletableFuture<Void> forget(String name) {
        return admin.family(PartitionName.of(name).job(), true)
                .thenCompose(found -> found.filter(family ->
                                family.hasPartitions() && family.names().contains(name))
                        .<CompletionStage<?>>map(family -> dismissals.forget(family, name))
                        .orElseGet(() -> admin.forget(name)))
                .thenAccept(forgotten -> {});
    }
}
