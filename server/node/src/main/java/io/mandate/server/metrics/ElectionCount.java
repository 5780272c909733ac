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
 * The number of elections, by their {@linkplain CandidateKey candidates' keys}. Writes count nothing. A scrape may run
 * on the node's loop, so it gets the last count, and starts the next one on another thread. Thread-safe.
 */
final class ElectionCount implements DoubleSupplier {
    /** Of the leases and the keys on them in one group. With more the number is unknown: a count needs memory. */
    private static final int VISITS_MAX = 250_000;

    /** A pause is so many times as long as the count before it, which bounds the share of a processor. */
    private static final int PAUSE_FACTOR = 100;

    /** A count may have been slow only because the machine stood still. */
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
