package io.mandate.cli.election;

import io.mandate.cli.connect.TimeoutRetries;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;

/**
 * The median latencies of reading and writing a key that only one client uses. Only answered requests count.
 *
 * @param refusedWrites how many of the {@value #SAMPLES} writes were refused, although each expected the version that
 *     was just read
 */
record Latencies(double readMillis, double writeMillis, int refusedWrites) {
    static final int SAMPLES = 20;

    /** The TTL of the test key's lease. It outlasts all samples, even if some time out. */
    private static final long TTL_MILLIS = 600_000;

    private record Sample(long readNanos, long writeNanos, boolean written) {}

    /**
     * Measures the latencies. On a store with emulated leases, the first request also tests that the store enforces the
     * conditions of writes.
     */
    static Latencies measure(LeaseStore store, TimeoutRetries retries) throws InterruptedException {
        String key =
                "mandate/check/" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/key";
        // Begin with a read. The first request is the most likely to time out, and a grant that times out may leave a
        // lease behind.
        retries.answer(() -> store.read(key));
        long ttlMillisMin = store.guarantees().ttlMillisMin();
        long lease = retries.answer(() -> store.grant(ttlMillisMin * Math.max(1, TTL_MILLIS / ttlMillisMin)))
                .leaseId();
        List<Sample> samples = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            String value = "sample " + i;
            samples.add(retries.answer(() -> sample(store, key, value, lease)));
        }
        retries.answer(() -> store.revoke(lease));
        return new Latencies(medianMillis(samples, Sample::readNanos), medianMillis(samples, Sample::writeNanos), (int)
                samples.stream().filter(sample -> !sample.written).count());
    }

    private static CompletionStage<Sample> sample(LeaseStore store, String key, String value, long lease) {
        long startNanos = System.nanoTime();
        return store.read(key).thenCompose((Optional<Entry> found) -> {
            long betweenNanos = System.nanoTime();
            return store.compareAndSet(key, found.map(Entry::version).orElse(0L), value, lease)
                    .thenApply(result -> new Sample(
                            betweenNanos - startNanos,
                            System.nanoTime() - betweenNanos,
                            result instanceof CasResult.Written));
        });
    }

    private static double medianMillis(List<Sample> samples, ToLongFunction<Sample> nanos) {
        return samples.stream().mapToLong(nanos).sorted().toArray()[samples.size() / 2] / 1e6;
    }

    String text() {
        return String.format(Locale.ROOT, "%.1f ms to read a key, %.1f ms to write it", readMillis, writeMillis)
                + (refusedWrites == 0 ? "" : "; " + refusedWrites + " of " + SAMPLES + " writes were refused");
    }
}
