package io.mandate.shedlock;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Repeats an operation on the caller's thread while the store fails. The store's own timeout suits renewals, and is too
 * short for a job that has one chance. Thread-safe.
 */
final class Retries {
    static final long PAUSE_MILLIS_MIN = 50;
    static final long PAUSE_MILLIS_MAX = 2_000;

    private final LeaseStore store;
    private final Duration timeout;

    /** @param timeout after which no try begins */
    Retries(LeaseStore store, Duration timeout) {
        this.store = store;
        this.timeout = timeout;
    }

    /** @param end of the lock, after which no try begins */
    boolean untilInterrupted(Instant end, BooleanSupplier operation) {
        return repeat(end, operation, () -> Thread.currentThread().isInterrupted());
    }

    /** As {@link #untilInterrupted}, for what interrupted work must still do. */
    boolean despiteInterruption(Instant end, BooleanSupplier operation) {
        return repeat(end, operation, () -> false);
    }

    private boolean repeat(Instant end, BooleanSupplier operation, BooleanSupplier cancelled) {
        long startNanos = System.nanoTime();
        for (long pauseMillis = PAUSE_MILLIS_MIN; ; pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)) {
            try {
                return operation.getAsBoolean();
            } catch (LockException failed) {
                if (!(failed.getCause() instanceof StoreException) || store.isClosed()) {
                    throw failed;
                }
                pause(pauseMillis).join();
                if (System.nanoTime() - startNanos >= timeout.toNanos()
                        || !end.isAfter(ClockProvider.now())
                        || cancelled.getAsBoolean()) {
                    throw failed;
                }
            }
        }
    }

    /** Half to all of the time, so that the processes that met one outage do not come back together. */
    static CompletableFuture<Boolean> pause(long millis) {
        long jittered = ThreadLocalRandom.current().nextLong(millis / 2, millis + 1);
        return new CompletableFuture<Boolean>().completeOnTimeout(true, jittered, TimeUnit.MILLISECONDS);
    }
}
