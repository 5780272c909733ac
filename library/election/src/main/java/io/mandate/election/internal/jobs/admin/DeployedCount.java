package io.mandate.election.internal.jobs.admin;

import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.jobs.rules.JobFamily;
import io.mandate.election.internal.jobs.rules.PartitionRecords;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreGuarantees;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Finds the partition count to which an operator's request applies. While the job is paused, the live instances decide
 * the count, so an aborted deployment resumes with the former count. Thread-safe.
 *
 * @param delays runs a task after the given number of nanoseconds
 */
record DeployedCount(JobAdmin admin, BiConsumer<Long, Runnable> delays) {
    private static final long PROBE_POLL_NANOS = 100_000_000;
    private static final int PROBE_POLLS_MAX = 30;

    /** A job, and its count that runs or may be resumed. */
    record Found(JobFamily family, int count) {
        PartitionRecords partitions() {
            return family.of(count);
        }
    }

    /**
     * Returns the job and the partition count to which a request applies. Unless exactly one count may run, the stage
     * fails with a {@link RefusedRequestException} that says what to do.
     */
    CompletionStage<Found> among(JobFamily family) {
        if (!family.shown().isPaused() || !family.hasPartitions()) {
            return CompletableFuture.completedFuture(
                    new Found(family, family.shown().count()));
        }
        // Finding the instances can take a TTL, so the records are read again.
        return onlyCount(family)
                .thenCompose(count -> requireAnswer(family, count)
                        .thenCompose(answered -> admin.wholeFamily(family.name()))
                        .thenApply(again -> {
                            again.obstacleToRun(count).ifPresent(why -> {
                                throw new RefusedRequestException(why);
                            });
                            return new Found(again, count);
                        }));
    }

    /** Returns the counts of the job's live instances. */
    CompletionStage<List<Integer>> alive(JobFamily family) {
        return RequestLimits.oneByOne(
                        List.copyOf(family.counts().keySet()),
                        count -> hasInstance(family, count)
                                .thenApply(has -> Optional.of(count).filter(same -> has)))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    static String instancesWith(JobFamily family, List<Integer> counts) {
        return "job '" + family.name() + "' has instances with "
                + counts.stream().map(JobFamily::words).collect(Collectors.joining(" and with "));
    }

    private CompletionStage<Integer> onlyCount(JobFamily family) {
        return alive(family).thenApply(alive -> {
            if (alive.size() > 1) {
                throw new RefusedRequestException(instancesWith(family, alive)
                        + ": finish the deployment or its rollback first."
                        + " If one has just died, try again in some seconds");
            }
            return alive.stream().findFirst().orElseThrow(() -> noInstance(family));
        });
    }

    private static RefusedRequestException noInstance(JobFamily family) {
        return new RefusedRequestException(
                "no instance of job '" + family.name() + "' answers, so its count of partitions is"
                        + " unknown: start an instance first, or try again in some seconds");
    }

    /**
     * Whether a live instance has the job with this partition count. An instance without partitions joins the members
     * only if it finds the job paused, and never before 0.1, so its ownership of the job's record counts too.
     */
    private CompletionStage<Boolean> hasInstance(JobFamily family, int count) {
        return ElectionQueue.livingLeader(
                        admin.store(), admin.keys(family.name()).membersElection(count))
                .thenCompose(member -> member.isEmpty() && count == 1
                        ? isAlive(family.own().holder())
                        : CompletableFuture.completedFuture(member.isPresent()));
    }

    /** Whether the term that owns a record still leads. */
    CompletionStage<Boolean> isAlive(JobRecord.Holder holder) {
        if (holder.token() == 0) {
            return CompletableFuture.completedFuture(false);
        }
        return ElectionQueue.livingLeader(admin.store(), holder.election())
                .thenCombine(
                        Origins.readOrNone(admin.store()),
                        (leader, origins) -> leader.isPresent()
                                && origins.of(holder.election())
                                                .token(leader.get().creation())
                                        == holder.token());
    }

    /**
     * Requires a live instance to answer a probe. A store with leases keeps the keys of a dead instance for a TTL, and
     * live instances may be queued behind those keys. Other stores need no probe, because reading the leader has
     * already waited for a renewal that was due.
     */
    private CompletionStage<?> requireAnswer(JobFamily family, int count) {
        if (admin.store().guarantees().expiry() != StoreGuarantees.Expiry.STORE) {
            return CompletableFuture.completedFuture(count);
        }
        // Prefer to probe an idle partition, because a partition answers only between its runs. A running partition
        // counts as an answer, because a run during a pause was requested by an operator.
        String idle = family.of(count).statuses().stream()
                .min((one, other) -> Boolean.compare(
                        one.running().isPresent(), other.running().isPresent()))
                .orElseThrow()
                .name();
        return admin.change(admin.keys(idle), Control::withProbe)
                .thenCompose(written -> awaitAnswer(family, idle, PROBE_POLLS_MAX));
    }

    private CompletionStage<Boolean> awaitAnswer(JobFamily family, String probed, int polls) {
        if (polls == 0) {
            return CompletableFuture.failedFuture(noInstance(family));
        }
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        delays.accept(PROBE_POLL_NANOS, () -> later.complete(true));
        return later.thenCompose(due -> admin.record(probed))
                .thenCompose(record -> record.control().hasProbe()
                                && record.progress().running().isEmpty()
                        ? awaitAnswer(family, probed, polls - 1)
                        : CompletableFuture.completedFuture(true));
    }
}
