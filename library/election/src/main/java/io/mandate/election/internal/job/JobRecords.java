package io.mandate.election.internal.job;

import io.mandate.election.internal.loop.StoreLoop;
import io.mandate.election.internal.origin.OriginReader;
import io.mandate.election.internal.queue.ElectionQueue;
import io.mandate.election.internal.schedule.JobRecord;
import io.mandate.election.internal.schedule.JobRecordText;
import io.mandate.election.internal.schedule.JobRules;
import io.mandate.election.internal.schedule.SlotRecord;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the two records of a job, and writes them by compare-and-set. Repeats failed requests until they are abandoned.
 * Runs on the loop, one request at a time.
 */
final class JobRecords {
    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final int FAILURES_FOR_LONGEST_PAUSE = 6;

    private final LeaseStore store;
    private final OriginReader origins;
    private final Scheduler loop;
    private final RandomGenerator random;
    private final JobKeys keys;
    private final JobRules rules;
    private final JobReports reports;
    private final Runnable retryChanged;
    private final Stored<JobRecord> job;
    private final Stored<SlotRecord> slot;
    private final OwnRun ownRun = new OwnRun();
    /** When the job came to be here; null once the store has had a record of it. */
    private @Nullable Instant since;
    /** Answers to requests of an earlier epoch are ignored. */
    private long epoch;

    private boolean listed;
    private int failures;
    private Scheduler.@Nullable Timer timer;
    private @Nullable Instant retryAt;

    /**
     * @param retryChanged called when a request has failed, and may then {@link #abandon} its repetition; and when a
     *     request is sent after a failure
     */
    JobRecords(StoreLoop on, JobKeys keys, JobRules rules, JobReports reports, Runnable retryChanged) {
        this.store = on.store();
        this.origins = on.origins();
        this.loop = on.scheduler();
        this.random = on.random();
        this.keys = keys;
        this.rules = rules;
        this.reports = reports;
        this.retryChanged = retryChanged;
        this.job = new Stored<>(keys.record(), JobRecordText::read, JobRecordText::write);
        this.slot = new Stored<>(keys.slot(), SlotRecord::parse, SlotRecord::text);
    }

    /** From now on slots are due, unless the store knows of earlier ones. */
    void start() {
        since = loop.now().wallTime();
    }

    /** The job's record, as it was last read or written. */
    Optional<JobRecord> job() {
        return Optional.ofNullable(job.value);
    }

    /** The slot record, as it was last read or written. */
    Optional<SlotRecord> slot() {
        return Optional.ofNullable(slot.value);
    }

    OwnRun ownRun() {
        return ownRun;
    }

    /** The job as both records and this candidate's last run show it. */
    JobRecord current(Instant now) {
        return rules.withNext(ownRun.withoutEndedRun(
                rules.current(job(), ownRun.orStored(slot()), Objects.requireNonNullElse(since, now), now)));
    }

    /** When the next request is due after a failure; empty otherwise. */
    Optional<Instant> retryAt() {
        return Optional.ofNullable(retryAt);
    }

    /** Ignores the answer to the present request, which may still take effect. */
    void abandon() {
        epoch++;
        failures = 0;
        retryAt = null;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** Reads the job's record, and then the slot record: a leader writes them in this order too. */
    void read(Runnable then) {
        readJob(() -> ask(() -> store.read(slot.key), slot::accept, found -> then.run()));
    }

    void readJob(Runnable then) {
        ask(() -> store.read(job.key), job::accept, found -> {
            listed &= found.isPresent();
            noteJob();
            then.run();
        });
    }

    /** Writes the job's record. The callback gets false if another was there, which {@link #job} returns then. */
    void write(JobRecord next, Consumer<Boolean> written) {
        job.write(rules.withNext(next), done -> {
            noteJob();
            written.accept(done);
        });
    }

    /** Tries once to write the job's record, and nothing waits for that. It fails if a later term has taken the job. */
    void offer(JobRecord next, Runnable written) {
        store.compareAndSet(job.key, job.version, JobRecordText.write(rules.withNext(next)), 0)
                .whenComplete((result, failure) -> {
                    if (result instanceof CasResult.Written) {
                        loop.execute(written);
                    }
                });
    }

    /** Writes the slot record. The callback gets false if another was there, which {@link #slot} returns then. */
    void write(SlotRecord next, Consumer<Boolean> written) {
        slot.write(next, written);
    }

    /** Reads the token of the first candidate of an election; 0 if there is none. */
    void leaderOf(String election, LongConsumer token) {
        ask(
                () -> ElectionQueue.first(store, election)
                        .thenCombine(
                                origins.forReader(),
                                (first, read) ->
                                        first.map(entry -> read.of(election).token(entry.creation()))),
                first -> {},
                first -> token.accept(first.orElse(0L)));
    }

    /** Treats what was read as a failure of the store, and tries again after the longest pause. */
    void refuse(String why, Runnable again) {
        failures = FAILURES_FOR_LONGEST_PAUSE;
        failed(new StoreException(keys.record() + ": " + why), again);
    }

    /** No run waits for the listing, which only operators need. */
    private void noteJob() {
        if (job.value == null) {
            return;
        }
        since = null;
        if (!listed) {
            listed = true;
            store.compareAndSet(keys.listing(), 0, "", 0)
                    .whenComplete((result, failure) -> loop.execute(() -> listed &= failure == null));
        }
    }

    /** One key, with the version that the next write expects. */
    private final class Stored<R> {
        final String key;
        private final Function<String, R> parse;
        private final Function<R, String> print;

        @Nullable
        R value;

        private String text = "";
        private long version;

        Stored(String key, Function<String, R> parse, Function<R, String> print) {
            this.key = key;
            this.parse = parse;
            this.print = print;
        }

        void accept(Optional<Entry> entry) {
            String found = entry.map(Entry::value).orElse("");
            if (entry.isEmpty() || value == null || !found.equals(text)) {
                value = entry.map(Entry::value).map(parse).orElse(null);
            }
            text = found;
            version = entry.map(Entry::version).orElse(0L);
        }

        void write(R next, Consumer<Boolean> written) {
            String wanted = print.apply(next);
            ask(
                    () -> store.compareAndSet(key, version, wanted, 0).thenApply(JobRecords::entryAfter),
                    present -> {
                        // An earlier try of this write may have taken effect.
                        if (present.filter(entry -> entry.value().equals(wanted))
                                .isPresent()) {
                            value = next;
                            text = wanted;
                        }
                        accept(present);
                    },
                    present -> {
                        if (present.isEmpty()) {
                            reports.recordDeleted(key);
                            listed = false;
                            write(next, written);
                        } else {
                            written.accept(text.equals(wanted));
                        }
                    });
        }
    }

    private static Optional<Entry> entryAfter(CasResult result) {
        if (result instanceof CasResult.Written written) {
            return Optional.of(written.entry());
        } else if (result instanceof CasResult.Refused refused) {
            return Optional.ofNullable(refused.present());
        }
        throw new AssertionError("a write without a lease was refused for its lease: " + result);
    }

    /** @param parse throws an {@link IllegalArgumentException} if the answer is of no use */
    private <A> void ask(Supplier<CompletionStage<A>> request, Consumer<A> parse, Consumer<A> answered) {
        long asked = epoch;
        timer = null;
        if (retryAt != null) {
            retryAt = null;
            retryChanged.run();
        }
        CompletionStage<A> answer;
        try {
            answer = request.get();
        } catch (RuntimeException refused) {
            answer = CompletableFuture.failedStage(refused);
        }
        answer.whenComplete((value, failure) -> loop.execute(() -> {
            if (asked != epoch) {
                return;
            }
            Throwable cause = failure == null ? failureOf(() -> parse.accept(value)) : Causes.unwrap(failure);
            if (cause == null) {
                reports.storeAnswered();
                failures = 0;
                answered.accept(value);
            } else {
                failed(cause, () -> ask(request, parse, answered));
            }
        }));
    }

    private static @Nullable Throwable failureOf(Runnable parse) {
        try {
            parse.run();
            return null;
        } catch (IllegalArgumentException foreign) {
            return foreign;
        }
    }

    private void failed(Throwable cause, Runnable again) {
        reports.storeFailed(cause);
        long delayNanos = RETRIES.pause(failures, random).toNanos();
        failures++;
        retryAt = loop.now().plusNanos(delayNanos).wallTime();
        timer = loop.schedule(delayNanos, again);
        retryChanged.run();
    }
}
