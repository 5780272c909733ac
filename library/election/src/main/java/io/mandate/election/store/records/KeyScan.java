package io.mandate.election.store.records;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.RequestLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the recursive prefix scan of {@link EmulatedLeases}. Keys are assigned to records by a hash of their
 * directory, so the scan has to read every {@link KeysRecord}: those that the store lists, or all possible ones if it
 * cannot list them. It reads one batch at a time, to leave room for other requests. After a failure it goes on where it
 * stopped, with a smaller batch, because a store that throttles may never serve a full batch. Confined to the loop,
 * except for {@link #stop}.
 */
final class KeyScan {
    private static final Logger LOG = LoggerFactory.getLogger(KeyScan.class);

    /**
     * The limit of tries to list the records. After that, the scan assumes that listing is forbidden, and reads all
     * possible records.
     */
    private static final int LISTING_TRIES_MAX = 3;

    /** The number of consecutive failed reads after which the scan fails. With their pauses, they take two minutes. */
    private static final int READ_TRIES_MAX = 40;

    private static final long PAUSE_NANOS = 100_000_000;
    private static final int PAUSE_DOUBLINGS_MAX = 5;
    private static final long PROGRESS_NANOS = 10_000_000_000L;

    private final Records records;
    private final Scheduler loop;
    private final List<String> prefixes;
    private final List<Entry> found = new ArrayList<>();
    private final CompletableFuture<List<Entry>> result = new CompletableFuture<>();
    private List<String> names = List.of();
    private int read;
    private int batchSize;
    private String whySlow = "";
    private Moment lastReport;

    KeyScan(Records records, Scheduler loop, List<String> prefixes) {
        this.records = records;
        this.loop = loop;
        this.prefixes = prefixes;
        this.batchSize = records.guarantees().readAllMax();
        this.lastReport = loop.now();
    }

    CompletionStage<List<Entry>> run() {
        list(1);
        return result;
    }

    /** Cancels the scan, so that it reads no further batch. May be called on any thread. */
    void stop() {
        result.cancel(false);
    }

    private void list(int tries) {
        records.existing(KeysRecord.PREFIX).whenComplete((existing, failure) -> {
            if (failure == null) {
                readThose(existing::contains);
            } else if (tries < LISTING_TRIES_MAX && !(failure instanceof UnsupportedOperationException)) {
                afterPause(tries, () -> list(tries + 1));
            } else {
                whySlow = "the records could not be listed: " + Causes.describe(failure);
                readThose(name -> true);
            }
        });
    }

    private void readThose(Predicate<String> mayExist) {
        names = IntStream.range(0, KeysRecord.RECORDS)
                .mapToObj(record -> KeysRecord.PREFIX + record)
                .filter(mayExist)
                .toList();
        readBatch(1);
    }

    private void readBatch(int tries) {
        if (read == names.size() || result.isDone()) {
            result.complete(found);
            return;
        }
        reportProgress();
        List<String> batch = names.subList(read, Math.min(names.size(), read + batchSize));
        RequestLimits.oneByOne(batch, this::keysOf).whenComplete((keys, failure) -> {
            if (failure == null) {
                keys.forEach(found::addAll);
                read += batch.size();
                batchSize = Math.min(batchSize + 1, records.guarantees().readAllMax());
                readBatch(1);
            } else if (tries < READ_TRIES_MAX) {
                whySlow = whySlow.isEmpty() ? Causes.describe(Causes.unwrap(failure)) : whySlow;
                batchSize = Math.max(1, batchSize / 2);
                afterPause(tries, () -> readBatch(tries + 1));
            } else {
                result.completeExceptionally(Causes.unwrap(failure));
            }
        });
    }

    private void afterPause(int failures, Runnable step) {
        loop.schedule(PAUSE_NANOS << Math.min(failures, PAUSE_DOUBLINGS_MAX), step);
    }

    private void reportProgress() {
        Moment now = loop.now();
        if (now.nanosSince(lastReport) >= PROGRESS_NANOS) {
            lastReport = now;
            LOG.warn(
                    "store-scan-is-slow store=\"{}\" read={} records={} cause=\"{}\"",
                    LogText.escaped(records.store()),
                    read,
                    names.size(),
                    LogText.escaped(whySlow.isEmpty() ? "the store answers slowly" : whySlow));
        }
    }

    private CompletionStage<List<Entry>> keysOf(String record) {
        return records.read(record)
                .thenApply(answer -> KeysRecord.of(answer.content()).entries().stream()
                        .filter(entry -> prefixes.stream().anyMatch(entry.key()::startsWith))
                        .toList());
    }
}
