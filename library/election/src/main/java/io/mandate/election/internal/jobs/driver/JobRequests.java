package io.mandate.election.internal.jobs.driver;

import io.mandate.election.internal.elections.loop.StoreLoop;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.machine.JobLog;
import io.mandate.election.internal.jobs.machine.JobsEffect;
import io.mandate.election.internal.jobs.machine.JobsEvent;
import io.mandate.election.internal.jobs.machine.JobsMachine;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends the requests of a {@link JobsMachine} to the store, and gives it the answers on the loop. */
record JobRequests(StoreLoop loop, Consumer<JobsEvent> jobs) {
    void read(JobsEffect.Read read) {
        ask(
                read.job(),
                read.attempt(),
                () -> loop.store()
                        .read(read.key())
                        .thenApply(entry -> new JobsEvent.Answered(read.job(), read.attempt(), entry)));
    }

    void write(JobsEffect.Write write) {
        ask(
                write.job(),
                write.attempt(),
                () -> loop.store()
                        .compareAndSet(write.key(), write.version(), write.value(), 0)
                        .thenApply(result -> new JobsEvent.Answered(write.job(), write.attempt(), entryAfter(result))));
    }

    private static Optional<Entry> entryAfter(CasResult result) {
        return switch (result) {
            case CasResult.Written(Entry entry) -> Optional.of(entry);
            case CasResult.Refused refused -> Optional.ofNullable(refused.present());
            case CasResult.NoSuchLease _ ->
                throw new AssertionError("a write without a lease was refused for its lease: " + result);
        };
    }

    void findLeader(JobsEffect.FindLeader find) {
        ask(
                find.job(),
                find.attempt(),
                () -> leaderOf(find.election())
                        .thenApply(token -> new JobsEvent.LeaderFound(find.job(), find.attempt(), token)));
    }

    private CompletionStage<Long> leaderOf(String election) {
        return ElectionQueue.first(loop.store(), election)
                .thenCombine(
                        loop.origins().forReader(),
                        (first, origins) -> first.map(
                                        entry -> origins.of(election).token(entry.creation()))
                                .orElse(0L));
    }

    void offer(JobKeys keys, JobsEffect.Offer offer, JobLog log) {
        loop.store()
                .compareAndSet(keys.record(), offer.version(), offer.value(), 0)
                .whenComplete((result, failure) -> {
                    if (result instanceof CasResult.Written) {
                        loop.scheduler().execute(() -> log.noted(offer.note()));
                    }
                });
    }

    void writeListing(JobKeys keys) {
        loop.store().compareAndSet(keys.listing(), 0, "", 0).whenComplete((result, failure) -> {
            if (failure != null) {
                post(new JobsEvent.ListingFailed(keys.name()));
            }
        });
    }

    /**
     * Rewrites the listing key to notify the other candidates. If the write is lost, each candidate still reads the
     * job's record when its periodic sweep reaches the job.
     */
    void touchListing(JobKeys keys) {
        loop.store()
                .read(keys.listing())
                .thenAccept(found -> found.ifPresent(
                        listing -> loop.store().compareAndSet(listing.key(), listing.version(), "", 0)));
    }

    private void ask(String job, long attempt, Supplier<CompletionStage<JobsEvent>> request) {
        try {
            request.get()
                    .whenComplete((answer, failure) -> post(
                            failure == null ? answer : new JobsEvent.Failed(job, attempt, Causes.unwrap(failure))));
        } catch (RuntimeException refused) {
            post(new JobsEvent.Failed(job, attempt, refused));
        }
    }

    private void post(JobsEvent event) {
        loop.scheduler().execute(() -> jobs.accept(event));
    }
}
