package io.mandate.server.metrics;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Lease;
import io.mandate.server.lease.CandidateKey;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Counts the elections in the store for a metric, by scanning for {@linkplain CandidateKey candidates' keys}, so that
 * writes need no bookkeeping. A scrape may run on the node's loop, so it returns the previous count, and starts the
 * next scan on another thread. Thread-safe.
 */
final class ElectionCount implements DoubleSupplier {
    /**
     * The most leases and leased keys that are scanned in one group, to bound the scan's memory. With more, the metric
     * is NaN.
     */
    private static final int VISITS_MAX = 250_000;

    /** The interval between scans is this multiple of the last scan's duration, which bounds their CPU time. */
    private static final int PAUSE_FACTOR = 100;

    /** Caps the interval, because a scan may have been slow only because the process was paused. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<List<Keyspace>> groups;
    private final AtomicBoolean counting = new AtomicBoolean();
    private volatile long dueNanos = System.nanoTime();
    private volatile double latest = Double.NaN;

    ElectionCount(Supplier<List<Keyspace>> groups) {
        this.groups = groups;
    }

    @Override
    public double getAsDouble() {
        if (System.nanoTime() - dueNanos >= 0 && counting.compareAndSet(false, true)) {
            Thread thread = new Thread(this::countAll, "election-count");
            thread.setDaemon(true);
            thread.start();
        }
        return latest;
    }

    private void countAll() {
        long startNanos = System.nanoTime();
        try {
            latest = groups.get().stream().mapToDouble(ElectionCount::count).sum();
        } finally {
            dueNanos = startNanos + Math.min(PAUSE_FACTOR * (System.nanoTime() - startNanos), PAUSE_NANOS_MAX);
            counting.set(false);
        }
    }

    private static double count(Keyspace keyspace) {
        int visits = keyspace.leaseCount();
        if (visits > VISITS_MAX || keyspace.isReleased()) {
            return Double.NaN;
        }
        // Views of the keys, which are not copied.
        Set<ByteBuffer> elections = new HashSet<>();
        for (Lease lease : keyspace.leases()) {
            for (Bytes key : keyspace.keysOf(lease.id())) {
                if (++visits > VISITS_MAX) {
                    return Double.NaN;
                }
                CandidateKey.electionOf(key, lease.id()).ifPresent(elections::add);
            }
        }
        return elections.size();
    }
}
