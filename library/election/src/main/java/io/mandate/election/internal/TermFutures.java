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
 * Work that waits for both futures must learn of the end first. So a caller that polls sees the failure only after a
 * delay, and stages see it after the stages of the end have returned. They do not see it if the holder has ended the
 * term itself, because they would run in its next term.
 */
public final class TermFutures implements SharedFuture.Futility {
    public static final long FAILURE_DELAY_NANOS = 100_000_000;

    /**
     * After so many calls on a term that is over, the future has failed already. Its caller then is a loop that heeds
     * no other signal, and whose waits may be shorter than the delay.
     */
    private static final int LATE_CALLS_MAX = 16;

    private final TermState term;
    private final SharedFuture<TermEnd> ended;
    private final CompletableFuture<Void> requested;
    private final SharedFuture<Void> request;
    private final Supplier<Optional<TermEnd>> loss;
    private final Executor later;
    private final AtomicBoolean isFailureDue = new AtomicBoolean();
    private final AtomicLong lateCalls = new AtomicLong();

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

    /** Returns the futures of a term whose holder is never asked to resign. */
    public static TermFutures withoutRequest(TermState term, Supplier<CompletableFuture<TermEnd>> end) {
        Executor later = CompletableFuture.delayedExecutor(FAILURE_DELAY_NANOS, TimeUnit.NANOSECONDS);
        SharedFuture<TermEnd> loss = new SharedFuture<>(() -> end.get().thenApplyAsync(why -> why, later));
        return new TermFutures(
                term,
                end,
                new CompletableFuture<>(),
                () -> Optional.ofNullable(loss.view().getNow(null)),
                later);
    }

    public CompletableFuture<TermEnd> ended() {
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
        failure().ifPresentOrElse(failure -> request.failViews(failure, isLost()), this::failLater);
    }
}
