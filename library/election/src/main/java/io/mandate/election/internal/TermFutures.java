package io.mandate.election.internal;

import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.spi.retry.SharedFuture;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The futures that a term shows to its holder. Thread-safe.
 *
 * <p>If the term ends without a request to resign, the future for that request fails, so that loops which test it end.
 * Work that waits for both futures must learn of the end first. So a caller that polls or waits sees the failure only
 * after a delay.
 *
 * <p>Stages see it only while the holder has not left the term, because they could otherwise run in its next term. A
 * holder that has asked for the end gets 30 s to leave, because it may look at both futures only after a long step.
 */
public final class TermFutures implements SharedFuture.Futility {
    public static final long FAILURE_DELAY_NANOS = 100_000_000;

    /**
     * After so many calls on a term that is over, the future has failed already. Its caller then is a loop that heeds
     * no other signal, and whose waits may be shorter than the delay.
     */
    private static final int LATE_CALLS_MAX = 16;

    /** How many delays make the 30 s of a holder that has asked for the end. */
    private static final int WATCHER_DELAYS = 300;

    private final TermState term;
    private final SharedFuture<TermEnd> ended;
    private final CompletableFuture<Void> requested;
    private final SharedFuture<Void> request;
    private final Supplier<Optional<TermEnd>> loss;
    private final Executor later;
    private final AtomicBoolean isFailureDue = new AtomicBoolean();
    private final AtomicLong lateCalls = new AtomicLong();
    private final AtomicLong delays = new AtomicLong();
    private volatile boolean isEndWatched;
    private volatile boolean isLeft;

    /**
     * @param loss returns why the term has ended, once it has been over for the delay, and its work is to stop
     * @param later runs a task after the delay, on a thread for the application's code
     */
    public TermFutures(
            TermState term,
            Supplier<CompletableFuture<TermEnd>> end,
            CompletableFuture<Void> requested,
            Supplier<Optional<TermEnd>> loss,
            Executor later) {
        this.term = term;
        this.ended = new SharedFuture<>(end);
        this.requested = requested;
        this.loss = loss;
        this.later = later;
        this.request = new SharedFuture<>(() -> requested, this);
    }

    /** Returns the futures of a term whose holder is never asked to resign. It holds up no next term. */
    public static TermFutures withoutRequest(TermState term, Supplier<CompletableFuture<TermEnd>> end) {
        Executor later = CompletableFuture.delayedExecutor(FAILURE_DELAY_NANOS, TimeUnit.NANOSECONDS);
        SharedFuture<TermEnd> loss = new SharedFuture<>(() -> end.get().thenApplyAsync(why -> why, later));
        TermFutures futures = new TermFutures(
                term,
                end,
                new CompletableFuture<>(),
                () -> Optional.ofNullable(loss.view().getNow(null)),
                later);
        futures.left();
        return futures;
    }

    /** Notes that the work has returned, or that the holder has closed its handle. */
    public void left() {
        isLeft = true;
    }

    public CompletableFuture<TermEnd> ended() {
        isEndWatched = true;
        return ended.view();
    }

    public CompletableFuture<Void> resignRequested() {
        Optional<Throwable> failure = failure();
        if (failure.isPresent() && lateCalls.incrementAndGet() > LATE_CALLS_MAX) {
            return CompletableFuture.failedFuture(new CompletionException(failure.get()));
        }
        failLater();
        return request.view();
    }

    /** A cancellation ends only the coroutine that awaits the request, where another failure would end its scope. */
    @Override
    public Optional<Throwable> failure() {
        return loss.get().map(why -> {
            String text = term + " has ended without a request to resign: " + why;
            return new CancellationException(text).initCause(new TermEndedException(text, why));
        });
    }

    @Override
    public void isAwaited() {
        failLater();
    }

    @Override
    public boolean sparesStages() {
        return isLeft;
    }

    private boolean isLost() {
        return loss.get().filter(why -> why != TermEnd.RESIGNED).isPresent();
    }

    private void failLater() {
        if (!requested.isDone() && isFailureDue.compareAndSet(false, true)) {
            ended.delivered().thenRunAsync(this::fail, later);
        }
    }

    private void fail() {
        isFailureDue.set(false);
        Optional<Throwable> failure = failure();
        boolean lingers = isLost() && !isLeft;
        boolean hasTime = lingers && isEndWatched && delays.incrementAndGet() < WATCHER_DELAYS;
        failure.ifPresent(why -> request.failViews(why, lingers && !hasTime));
        if (failure.isEmpty() || hasTime) {
            failLater();
        }
    }
}
