package io.mandate.election.internal.driver;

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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the last slot of a schedule from the store, and writes it by compare-and-set. Repeats failed requests, and logs
 * each outage of the store once. Everything runs on the loop, one request at a time.
 */
final class RememberedSlot {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleDriver.class);

    private static final String PREFIX = "mandate/schedule/";
    /** Schedules with a name have another prefix, because names of elections may contain slashes. */
    private static final String PREFIX_OF_NAMED = "mandate/schedules/";

    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(5));

    private final StoreLoop loop;
    private final LeaseStore store;
    private final Scheduler scheduler;
    private final String key;
    private final String logFields;
    private final BooleanSupplier triesAgain;
    private long version;
    /** Answers to requests of an earlier epoch are ignored. */
    private long epoch;

    private int failures;
    private Scheduler.@Nullable Timer timer;
    private @Nullable Instant retryAt;
    private String failure = "";

    /**
     * The last slot of one schedule of an election.
     *
     * @param logFields name the schedule in log lines
     * @param triesAgain called when a request has failed: false abandons the request
     */
    RememberedSlot(StoreLoop loop, String election, String schedule, String logFields, BooleanSupplier triesAgain) {
        this.loop = loop;
        this.store = loop.store();
        this.scheduler = loop.scheduler();
        this.key = schedule.isEmpty() ? PREFIX + election : PREFIX_OF_NAMED + schedule + "/" + election;
        this.logFields = logFields;
        this.triesAgain = triesAgain;
    }

    /** The last failure of the store; empty if it has answered since. */
    String failure() {
        return failure;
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

    void read(Consumer<Optional<SlotRecord>> found) {
        ask(() -> store.read(key), entry -> accept(entry, found, () -> read(found)), () -> read(found));
    }

    /**
     * Writes a record that names its writer's term.
     *
     * @param instead gets the present record if another leader has written it
     */
    void write(SlotRecord record, Runnable written, Consumer<SlotRecord> instead) {
        Runnable again = () -> write(record, written, instead);
        ask(
                () -> store.compareAndSet(key, version, record.text(), 0),
                swap -> {
                    if (swap instanceof CasResult.Written done) {
                        accept(Optional.of(done.entry()), unused -> written.run(), again);
                    } else if (swap instanceof CasResult.Refused refused) {
                        refused(record, refused.present(), written, instead, again);
                    } else {
                        throw new AssertionError("a write without a lease was refused for its lease: " + swap);
                    }
                },
                again);
    }

    private void refused(
            SlotRecord record,
            @Nullable Entry present,
            Runnable written,
            Consumer<SlotRecord> instead,
            Runnable again) {
        if (present == null) {
            // Deleted from outside: leaders only write.
            LOG.warn("schedule-record-deleted {}", logFields);
            version = 0;
            tryAgain(again);
        } else if (present.value().equals(record.text())) {
            // An earlier try of this write took effect.
            accept(Optional.of(present), unused -> written.run(), again);
        } else {
            accept(Optional.of(present), others -> others.ifPresent(instead), again);
        }
    }

    private void accept(Optional<Entry> entry, Consumer<Optional<SlotRecord>> accepted, Runnable again) {
        Optional<SlotRecord> record;
        try {
            record = entry.map(Entry::value).map(SlotRecord::parse);
        } catch (IllegalArgumentException foreign) {
            failed(foreign, again);
            return;
        }
        if (!failure.isEmpty()) {
            LOG.info("schedule-goes-on {}", logFields);
        }
        failure = "";
        failures = 0;
        version = entry.map(Entry::version).orElse(0L);
        accepted.accept(record);
    }

    private <A> void ask(Supplier<CompletionStage<A>> request, Consumer<A> answered, Runnable again) {
        long asked = epoch;
        timer = null;
        retryAt = null;
        CompletionStage<A> answer;
        try {
            answer = request.get();
        } catch (RuntimeException refused) {
            answer = CompletableFuture.failedStage(refused);
        }
        answer.whenComplete((value, failed) -> scheduler.execute(() -> {
            if (asked != epoch) {
                return;
            }
            if (failed == null) {
                answered.accept(value);
            } else {
                failed(failed, again);
            }
        }));
    }

    private void failed(Throwable thrown, Runnable again) {
        Throwable cause = Causes.unwrap(thrown);
        boolean first = failure.isEmpty();
        failure = String.valueOf(cause.getMessage());
        if (first && cause instanceof StoreException) {
            LOG.warn("schedule-waits-for-store {} cause=\"{}\"", logFields, failure);
        } else if (first) {
            LOG.error("schedule-waits-for-store {}", logFields, cause);
        }
        tryAgain(again);
    }

    private void tryAgain(Runnable again) {
        long delayNanos = RETRIES.pause(failures, loop.random()).toNanos();
        failures++;
        retryAt = scheduler.now().plusNanos(delayNanos).wallTime();
        if (triesAgain.getAsBoolean()) {
            timer = scheduler.schedule(delayNanos, again);
        } else {
            abandon();
        }
    }
}
