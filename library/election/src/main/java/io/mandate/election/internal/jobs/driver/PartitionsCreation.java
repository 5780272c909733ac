package io.mandate.election.internal.jobs.driver;

import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.rules.JobFamily;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.jobs.stored.Times;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Creates the missing records of a job's partitions, if the {@link JobFamily} admits their count. No record is ever
 * overwritten, so any number of instances can do this at once, and an instance can complete what another instance has
 * begun.
 *
 * @param started when the job was started on this instance; a new job's slots begin at that time
 */
record PartitionsCreation(JobAdmin admin, ScheduleSettings settings, Instant started) {
    /**
     * Creates the missing records. Completes with the reason if the partition count is not admitted, and with empty
     * once all records exist.
     */
    CompletionStage<Optional<String>> run() {
        return admin.store()
                .read(settings.keys().slot())
                .thenCompose(
                        claim -> create(settings.keys(), JobFamily.placeholder(settings.partitions(), since(claim))))
                .thenCompose(exists -> admin.wholeFamily(settings.name()))
                .thenCompose(this::complete)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Causes.unwrap(failure) instanceof NoSuchElementException
                                ? new StoreException(
                                        "job '" + settings.name() + "' was forgotten while it started", failure)
                                : failure));
    }

    /** A forgotten job keeps its last slot, which another count may have run while this instance was frozen. */
    private Instant since(Optional<Entry> claim) {
        return claim.map(entry -> SlotRecord.parse(entry.value()).slot())
                .filter(slot -> slot.isAfter(started))
                .map(slot -> Times.earlier(slot, admin.now()))
                .orElse(started);
    }

    private CompletionStage<Optional<String>> complete(JobFamily family) {
        int count = settings.partitions();
        Optional<String> obstacle = family.obstacleToStart(count);
        List<JobKeys> missing = IntStream.range(0, count)
                .mapToObj(settings::keysOf)
                .filter(keys -> !family.of(count).records().containsKey(keys.name()))
                .toList();
        if (obstacle.isPresent() || missing.isEmpty()) {
            return CompletableFuture.completedFuture(obstacle);
        } else if (family.isBeingForgotten()) {
            return CompletableFuture.completedFuture(Optional.of("job '" + settings.name()
                    + "' is being forgotten. If that request has failed, stop this instance, and repeat it"));
        }
        JobRecord created = family.newPartition(count, settings.policy(), admin.now());
        return RequestLimits.oneByOne(missing, keys -> create(keys, created)).thenApply(all -> Optional.empty());
    }

    /** Writes the listing key before the record, because an operator's request would miss an unlisted record. */
    private CompletionStage<CasResult> create(JobKeys keys, JobRecord record) {
        return admin.store()
                .compareAndSet(keys.listing(), 0, "", 0)
                .thenCompose(listed -> admin.store().compareAndSet(keys.record(), 0, JobRecordText.write(record), 0));
    }
}
