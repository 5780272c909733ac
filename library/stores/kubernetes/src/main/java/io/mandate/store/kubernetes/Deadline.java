package io.mandate.store.kubernetes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Fails a future after a timeout, like {@link CompletableFuture#orTimeout}, but lets the timeout be extended while the
 * API server throttles the request. Thread-safe.
 */
final class Deadline {
    private final CompletableFuture<?> answer;
    private long endNanos;
    private CompletableFuture<Boolean> timer;

    Deadline(CompletableFuture<?> answer, Duration limit) {
        this.answer = answer;
        this.endNanos = System.nanoTime() + limit.toNanos();
        this.timer = timer(answer, endNanos);
    }

    synchronized void postpone(Duration by) {
        if (timer.complete(true)) {
            endNanos += by.toNanos();
            timer = timer(answer, endNanos);
        }
    }

    /** Starts a timer that fails the answer at the given time. Completing the returned future stops the timer. */
    private static CompletableFuture<Boolean> timer(CompletableFuture<?> answer, long endNanos) {
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        timer.orTimeout(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .exceptionally(answer::completeExceptionally);
        answer.whenComplete((value, failure) -> timer.complete(true));
        return timer;
    }
}
