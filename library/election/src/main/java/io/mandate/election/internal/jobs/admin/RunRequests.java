package io.mandate.election.internal.jobs.admin;

import io.mandate.election.internal.jobs.admin.DeployedCount.Found;
import io.mandate.election.internal.jobs.rules.Steering;
import io.mandate.election.internal.jobs.stored.Control.SharedRequest;
import io.mandate.election.internal.jobs.stored.JobRecord;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Gives all partitions of a job one requested slot, however often it is asked for while that slot is open. No store
 * writes all partitions at once, so the job's own record first decides on the slot, by compare-and-set. Thread-safe.
 */
record RunRequests(JobAdmin admin) {
    /** Retries the open requested slot, or else adds one. */
    CompletionStage<?> runNow(Found job) {
        return job.family()
                .openRequest(job.count())
                .<CompletionStage<?>>map(slot -> retry(job, slot))
                .orElseGet(() -> add(job));
    }

    /** Asks one partition to run. While the job has an open requested slot, it retries its part of that slot. */
    CompletionStage<?> runAlone(Found job, String partition) {
        Instant now = admin.now();
        Optional<SharedRequest> open = job.family().openRequest(job.count()).map(slot -> requestOf(job, slot));
        return admin.steer(
                admin.keys(partition),
                stored -> open.map(request -> Steering.requested(stored, request, now))
                        .orElseGet(() -> Steering.requestedAlone(stored, now)));
    }

    /** Retries a slot in each partition where it is unfinished, or has not arrived. */
    CompletionStage<?> retry(Found job, Instant slot) {
        return deliver(job, requestOf(job, slot));
    }

    private static SharedRequest requestOf(Found job, Instant slot) {
        boolean isUndelivered = job.family().undelivered(job.count()).equals(Optional.of(slot));
        return new SharedRequest(slot, job.count(), !isUndelivered);
    }

    /** If another request has been stored since the records were read, this one takes its slot. */
    private CompletionStage<?> add(Found job) {
        Optional<Instant> seen = slotOf(job.family().own());
        SharedRequest own = new SharedRequest(admin.now(), job.count(), false);
        return admin.write(
                        keysOf(job),
                        stored -> slotOf(stored).equals(seen)
                                ? stored.with(stored.control().with(own))
                                : stored)
                .thenCompose(stored -> deliver(job, stored.control().shared().orElse(own)));
    }

    private CompletionStage<?> deliver(Found job, SharedRequest request) {
        Instant now = admin.now();
        return admin.steerAll(
                        job.partitions().records().keySet(), (name, stored) -> Steering.requested(stored, request, now))
                .thenCompose(sent -> request.isDelivered()
                        ? CompletableFuture.completedFuture(job.family().own())
                        : markDelivered(job, request));
    }

    private CompletableFuture<JobRecord> markDelivered(Found job, SharedRequest request) {
        return admin.write(
                keysOf(job),
                stored -> stored.control().shared().equals(Optional.of(request))
                        ? stored.with(stored.control().with(Steering.delivered(request)))
                        : stored);
    }

    private JobKeys keysOf(Found job) {
        return admin.keys(job.family().name());
    }

    private static Optional<Instant> slotOf(JobRecord own) {
        return own.control().shared().map(SharedRequest::slot);
    }
}
