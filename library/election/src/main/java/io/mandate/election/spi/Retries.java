package io.mandate.election.spi;

import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Retries an operation of a {@link TimedLock} with backoff, on the caller's thread, while the store fails. One try is
 * not enough: the store's request timeout is short, to suit lease renewals, and a scheduled job misses its run if the
 * lock fails. Thread-safe.
 */
final class Retries {
    static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    static final Backoff PAUSES = Backoff.between(FIRST_PAUSE, Duration.ofSeconds(2));

    private final LeaseStore store;
    private final InstantSource clock;
    private final Duration timeout;

    /** @param timeout the time after which no further try begins */
    Retries(LeaseStore store, InstantSource clock, Duration timeout) {
        this.store = store;
        this.clock = clock;
        this.timeout = timeout;
    }

    /**
     * Retries the operation until it succeeds, the timeout passes or the thread is interrupted.
     *
     * @param end the lock's expiry time, after which no further try begins
     */
    boolean untilInterrupted(Instant end, BooleanSupplier operation) {
        return repeat(end, operation, () -> Thread.currentThread().isInterrupted());
    }

    /** As {@link #untilInterrupted}, but goes on after an interruption, because interrupted work must still unlock. */
    boolean despiteInterruption(Instant end, BooleanSupplier operation) {
        return repeat(end, operation, () -> false);
    }

    private boolean repeat(Instant end, BooleanSupplier operation, BooleanSupplier cancelled) {
        long startNanos = System.nanoTime();
        for (int failures = 0; ; failures++) {
            try {
                return operation.getAsBoolean();
            } catch (TimedLockException failed) {
                if (!(failed.getCause() instanceof StoreException) || store.isClosed()) {
                    throw failed;
                }
                pause(PAUSES, failures).join();
                if (System.nanoTime() - startNanos >= timeout.toNanos()
                        || !end.isAfter(clock.instant())
                        || cancelled.getAsBoolean()) {
                    throw failed;
                }
            }
        }
    }

    /** Completes after the pause, which no interruption shortens. */
    static CompletableFuture<Boolean> pause(Backoff pauses, int doublings) {
        long nanos = pauses.pause(doublings, ThreadLocalRandom.current()).toNanos();
        return new CompletableFuture<Boolean>().completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS);
    }
}
