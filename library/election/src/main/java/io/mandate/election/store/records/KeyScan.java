package io.mandate.election.store.records;

import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.Entry;
import io.mandate.election.store.RequestLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Implements the recursive prefix scan of {@link EmulatedLeases}. Keys are assigned to records by a hash of their
 * directory, so the scan has to read every {@link KeysRecord}. It reads one batch at a time, to leave room for other
 * requests. Confined to the loop.
 */
final class KeyScan {
    /** The attempts for each batch. Without retries, a scan of a throttling store would never finish. */
    private static final int TRIES_MAX = 5;

    private static final long PAUSE_NANOS = 100_000_000;

    private final Records records;
    private final Scheduler loop;
    private final List<String> prefixes;
    private final List<Entry> found = new ArrayList<>();
    private final CompletableFuture<List<Entry>> result = new CompletableFuture<>();

    private KeyScan(Records records, Scheduler loop, List<String> prefixes) {
        this.records = records;
        this.loop = loop;
        this.prefixes = prefixes;
    }

    static CompletableFuture<List<Entry>> of(Records records, Scheduler loop, List<String> prefixes) {
        KeyScan scan = new KeyScan(records, loop, prefixes);
        scan.readFrom(0, 1);
        return scan.result;
    }

    private void readFrom(int first, int tries) {
        int end = Math.min(KeysRecord.RECORDS, first + records.guarantees().readAllMax());
        RequestLimits.oneByOne(IntStream.range(first, end).boxed().toList(), this::keysOf)
                .whenComplete((batch, failure) -> {
                    if (failure == null) {
                        batch.forEach(found::addAll);
                        continueAt(end);
                    } else if (tries < TRIES_MAX) {
                        loop.schedule(PAUSE_NANOS << tries, () -> readFrom(first, tries + 1));
                    } else {
                        result.completeExceptionally(Causes.unwrap(failure));
                    }
                });
    }

    private void continueAt(int next) {
        if (next == KeysRecord.RECORDS) {
            result.complete(found);
        } else {
            readFrom(next, 1);
        }
    }

    private CompletionStage<List<Entry>> keysOf(int record) {
        return records.read(KeysRecord.PREFIX + record)
                .thenApply(read -> KeysRecord.of(read.content()).entries().stream()
                        .filter(entry -> prefixes.stream().anyMatch(entry.key()::startsWith))
                        .toList());
    }
}
