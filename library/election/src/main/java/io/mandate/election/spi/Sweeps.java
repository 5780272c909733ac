package io.mandate.election.spi;

import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Releases orphaned {@link TimedLock}s in the background: those whose release has failed, or whose acquisition had an
 * unknown outcome. They would otherwise block other processes until they expire. Thread-safe.
 */
final class Sweeps {
    /** The limit of pending releases. Further locks are left to expire. */
    private static final int SWEEPS_MAX = 1_000;

    /** The pauses between polls for a key that a delayed request may still create. */
    private static final Backoff POLLS = Backoff.between(Retries.FIRST_PAUSE, Duration.ofMinutes(10));

    /**
     * The number of failures at which the pauses stop growing. Further failures are not counted, because the same count
     * determines the pause before a poll, and the first poll after a long outage should come soon.
     */
    private static final int FAILURES_COUNTED = 6;

    private final LeaseStore store;
    private final InstantSource clock;
    private final Semaphore room = new Semaphore(SWEEPS_MAX);

    Sweeps(LeaseStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /**
     * Starts to release a lock in the background. Returns false, and starts nothing, if the lock has expired, the store
     * is closed, or too many releases are pending.
     *
     * @param end when the lock ends anyway
     * @param mayAppear whether a delayed request may still create the lock; the release is then repeated after a
     *     success, at growing intervals
     * @param release makes one try without blocking, and completes with true if nothing is left to release
     */
    boolean begin(Instant end, boolean mayAppear, Supplier<CompletionStage<Boolean>> release) {
        Sweep sweep = new Sweep(end, mayAppear, release);
        if (sweep.isOver() || !room.tryAcquire()) {
            return false;
        }
        sweep.tryAfter(Retries.PAUSES, 0);
        return true;
    }

    private final class Sweep {
        private final Instant end;
        private final boolean mayAppear;
        private final Supplier<CompletionStage<Boolean>> release;

        Sweep(Instant end, boolean mayAppear, Supplier<CompletionStage<Boolean>> release) {
            this.end = end;
            this.mayAppear = mayAppear;
            this.release = release;
        }

        boolean isOver() {
            return store.isClosed() || !end.isAfter(clock.instant());
        }

        void tryAfter(Backoff pauses, int doublings) {
            Retries.pause(pauses, doublings).thenCompose(due -> release.get()).whenComplete((released, failure) -> {
                boolean rid = failure == null && released;
                if (isOver() || (rid && !mayAppear)) {
                    room.release();
                } else if (rid) {
                    tryAfter(POLLS, doublings + 1);
                } else {
                    tryAfter(Retries.PAUSES, Math.min(doublings + 1, FAILURES_COUNTED));
                }
            });
        }
    }
}
