package io.mandate.election.internal.jobs.admin;

import io.mandate.election.JobRun;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.jobs.rules.BegunSlots;
import io.mandate.election.internal.jobs.rules.JobFamily;
import io.mandate.election.internal.jobs.rules.Steering;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.jobs.stored.Times;
import io.mandate.election.store.Entry;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.RequestLimits;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Drops what a job has left undone, or the job itself. These requests need no instance, because the job's release may
 * be unable to start. Thread-safe.
 */
record Dismissals(JobAdmin admin, DeployedCount deployed) {
    CompletionStage<?> dismiss(JobFamily job, Instant slot) {
        List<String> names =
                namesOf(job, record -> !Steering.dismissed(record, slot).equals(record));
        if (!namesOf(job, record -> Steering.runs(record, slot)).isEmpty()) {
            throw new RefusedRequestException("job '" + job.name() + "' still runs the slot " + slot
                    + ": wait until that attempt has ended. If its instance is gone, pause the job, and dismiss all");
        } else if (names.isEmpty()) {
            List<Instant> known = job.undoneSlots();
            throw new NoSuchElementException("job '" + job.name() + "' has nothing to dismiss at " + slot
                    + (known.isEmpty() ? ", or at another slot" : ": name one of " + known));
        }
        return admin.steerAll(names, (name, stored) -> Steering.dismissed(stored, slot));
    }

    CompletionStage<?> dismissAll(JobFamily job) {
        if (!job.shown().isPaused()) {
            throw new RefusedRequestException(
                    "job '" + job.name() + "' is not paused: pause it first, or dismiss a single slot");
        }
        List<JobRecord> running = job.shown().records().values().stream()
                .filter(record -> record.progress().running().isPresent())
                .toList();
        return RequestLimits.oneByOne(running, record -> requireAbandoned(job, record))
                .thenCompose(gone -> admin.steerAll(job.names(), (name, stored) -> Steering.dismissedAll(stored)));
    }

    /** A change of the record does not stop a run, so a dismissal would only hide it. */
    private CompletionStage<Boolean> requireAbandoned(JobFamily job, JobRecord record) {
        JobRun run = record.progress().running().orElseThrow();
        return deployed.isAlive(record.holder()).thenApply(isAlive -> {
            if (isAlive) {
                throw new RefusedRequestException(
                        "job '" + job.name() + "' has a run of the slot " + run.slot() + " on " + run.candidate()
                                + ": wait until it has ended, or stop that instance and wait for its TTL");
            }
            return true;
        });
    }

    private static List<String> namesOf(JobFamily job, Predicate<JobRecord> wanted) {
        return job.counts().values().stream()
                .flatMap(count -> count.records().entrySet().stream())
                .filter(each -> wanted.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Deletes the records of a job with partitions, or of one partition, unless an instance has the job. The job's own
     * record goes last, because the partitions are found only while it exists. Its slot record stays, as for any job,
     * and has the last slot of any count: an instance that has slept meanwhile goes on from there.
     */
    CompletionStage<?> forget(JobFamily job, String name) {
        boolean isWhole = name.equals(job.name());
        List<String> partitions = isWhole ? job.names().subList(1, job.names().size()) : List.of(name);
        return deployed.alive(job)
                .thenCompose(alive -> {
                    if (alive.stream()
                            .anyMatch(count ->
                                    isWhole || count == PartitionName.of(name).count())) {
                        throw new RefusedRequestException(DeployedCount.instancesWith(job, alive)
                                + ", so it is not forgotten: stop them first. To change the count despite an"
                                + " unfinished slot, pause the job, and dismiss all");
                    }
                    return isWhole
                            ? admin.write(admin.keys(name), JobFamily::beingForgotten)
                            : CompletableFuture.completedFuture(job.own());
                })
                .thenCompose(marked -> admin.begunSlots(job))
                .thenCompose(this::keepLastSlot)
                .thenCompose(kept -> RequestLimits.oneByOne(partitions, admin::forget))
                .thenCompose(forgotten -> isWhole ? admin.forget(name) : CompletableFuture.completedFuture(null));
    }

    /** Moves the job's own records up to the last slot of any count, so that no count goes back behind that slot. */
    private CompletionStage<?> keepLastSlot(BegunSlots begun) {
        JobKeys keys = admin.keys(begun.family().name());
        Instant last = begun.last().orElse(null);
        if (last == null || last.equals(begun.claims().get(keys.name()))) {
            return CompletableFuture.completedFuture(begun);
        }
        String claim = new SlotRecord(last, 0, Optional.of(last)).text();
        return admin.store()
                .read(keys.slot())
                .thenCompose(entry -> admin.store()
                        .compareAndSet(keys.slot(), entry.map(Entry::version).orElse(0L), claim, 0))
                .thenCompose(written -> admin.write(
                        keys,
                        own -> own.with(own.progress()
                                .from(
                                        Times.later(own.progress().through(), last),
                                        own.progress().idleSince()))));
    }
}
