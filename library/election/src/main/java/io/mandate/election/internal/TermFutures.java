package io.mandate.election.internal;

import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.spi.SharedFuture;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The futures that a term shows to its holder. Thread-safe.
 *
 * <p>If the term ends without a request to resign, the future for that request fails, so that loops which test it end.
 * Work that waits for both futures must learn of the end first, and so the failure comes a little later: after the
 * stages of the end have returned, and never before the caller could combine the two.
 */
public final class TermFutures {
    public static final long FAILURE_DELAY_NANOS = 100_000_000;

    private final SharedFuture<TermEnd> ended;
    private final SharedFuture<Void> request;
    private final BooleanSupplier isAsked;
    private final Executor later;
    private final AtomicBoolean isFailureDue = new AtomicBoolean();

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
        this.ended = new SharedFuture<>(end);
        this.request = new SharedFuture<>(() -> requested, () -> loss.get().map(why -> unrequested(term, why)));
        this.isAsked = requested::isDone;
        this.later = later;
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

    /** A cancellation ends only the coroutine that awaits the request, where another failure would end its scope. */
    private static Throwable unrequested(TermState term, TermEnd why) {
        String text = term + " has ended without a request to resign: " + why;
        return new CancellationException(text).initCause(new TermEndedException(text, why));
    }

    public CompletableFuture<TermEnd> ended() {
        return ended.view();
    }

    public CompletableFuture<Void> resignRequested() {
        CompletableFuture<Void> view = request.view();
        failLater();
        return view;
    }

    private void failLater() {
        if (!isAsked.getAsBoolean() && isFailureDue.compareAndSet(false, true)) {
            ended.delivered().thenRunAsync(this::fail, later);
        }
    }

    private void fail() {
        isFailureDue.set(false);
        if (!request.failViews()) {
            failLater();
        }
    }
}
