package io.mandate.shedlock;

import io.mandate.election.store.LeaseStore;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.ClockProvider;

/** Releases in the background the locks that nobody uses and that the store may have. Thread-safe. */
final class Sweeps {
    /** Further locks are left to expire. */
    private static final int SWEEPS_MAX = 1_000;

    /** Between two looks for a key whose creation may still be on its way. */
    private static final long LOOK_MILLIS_MAX = 600_000;

    private final LeaseStore store;
    private final Semaphore room = new Semaphore(SWEEPS_MAX);

    Sweeps(LeaseStore store) {
        this.store = store;
    }

    /**
     * Returns whether the release will be tried.
     *
     * @param end when the lock ends anyway
     * @param mayAppear whether to go on after a success, ever more seldom
     * @param release does not block, and answers whether the store is rid of the lock
     */
    boolean begin(Instant end, boolean mayAppear, Supplier<CompletionStage<Boolean>> release) {
        Sweep sweep = new Sweep(end, mayAppear, release);
        if (sweep.isOver() || !room.tryAcquire()) {
            return false;
        }
        sweep.tryAfter(Retries.PAUSE_MILLIS_MIN);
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
            return store.isClosed() || !end.isAfter(ClockProvider.now());
        }

        void tryAfter(long pauseMillis) {
            Retries.pause(pauseMillis).thenCompose(due -> release.get()).whenComplete((released, failure) -> {
                boolean rid = failure == null && released;
                if (isOver() || (rid && !mayAppear)) {
                    room.release();
                } else {
                    tryAfter(Math.min(2 * pauseMillis, rid ? LOOK_MILLIS_MAX : Retries.PAUSE_MILLIS_MAX));
                }
            });
        }
    }
}
