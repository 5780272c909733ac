package io.mandate.election.internal;

import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.shared.SharedFuture;
import io.mandate.election.internal.threads.UserCodeExecutor;
import io.mandate.election.internal.time.Scheduler;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The futures that a term shows to its holder. If the term ends without a request to resign, the future of the end
 * completes first, and then the future of the request fails, so that code which awaits either learns of the end.
 *
 * <p>Whenever the delivery of a result stalls, another thread goes on with it, until all stages have begun. So neither
 * an executor without a free thread nor a stage that blocks keeps it from a service. Thread-safe.
 */
public final class TermFutures {
    private static final long REPEAT_NANOS = 100_000_000;

    private final TermState term;
    private final CompletableFuture<TermEnd> end = new CompletableFuture<>();
    private final CompletableFuture<Void> request = new CompletableFuture<>();
    private final SharedFuture<TermEnd> endShown = new SharedFuture<>(end);
    private final SharedFuture<Void> requestShown = new SharedFuture<>(request);

    public TermFutures(TermState term) {
        this.term = term;
    }

    /** Returns the futures of a term whose holder is never asked to resign. The executor completes them. */
    public static TermFutures withoutRequest(TermState term, CompletionStage<TermEnd> end, Executor executor) {
        TermFutures futures = new TermFutures(term);
        var _ = end.thenAcceptAsync(why -> futures.deliverBoth(why, executor), executor);
        return futures;
    }

    private void deliverBoth(TermEnd why, Executor executor) {
        var _ = requestShown
                .delivered()
                .copy()
                .orTimeout(REPEAT_NANOS, TimeUnit.NANOSECONDS)
                .exceptionallyAsync(
                        _ -> {
                            deliverBoth(why, executor);
                            return null;
                        },
                        executor);
        deliverEnd(why);
        deliverLoss(why);
    }

    public CompletableFuture<TermEnd> ended() {
        return endShown.view();
    }

    public CompletableFuture<Void> resignRequested() {
        return requestShown.view();
    }

    public boolean wasRequested() {
        return request.state() == Future.State.SUCCESS;
    }

    public void showEnd(TermEnd why, Scheduler loop, UserCodeExecutor workers) {
        show(endShown, () -> deliverEnd(why), CompletableFuture.completedFuture(null), loop, workers);
    }

    public void showRequest(Scheduler loop, UserCodeExecutor workers) {
        show(requestShown, this::deliverRequest, CompletableFuture.completedFuture(null), loop, workers);
    }

    public void showLoss(TermEnd why, Scheduler loop, UserCodeExecutor workers) {
        show(requestShown, () -> deliverLoss(why), endShown.delivered(), loop, workers);
    }

    /** Never throws, because the loop calls it in the midst of ending a term. */
    private static void show(
            SharedFuture<?> shown,
            Runnable deliver,
            CompletableFuture<?> due,
            Scheduler loop,
            UserCodeExecutor workers) {
        loop.repeatUntil(shown.delivered(), REPEAT_NANOS, () -> {
            if (due.isDone() && shown.hasStalled()) {
                workers.executeElsewhere(deliver);
            }
        });
        // If no thread can be started, this stage fails, and the repetitions take over.
        var _ = due.thenRun(() -> workers.execute(deliver));
    }

    private void deliverEnd(TermEnd why) {
        end.complete(why);
        endShown.completeViews();
    }

    private void deliverRequest() {
        request.complete(null);
        requestShown.completeViews();
    }

    /** A cancellation ends only the coroutine that awaits the request, where another failure would end its scope. */
    private void deliverLoss(TermEnd why) {
        String text = term + " has ended without a request to resign: " + why;
        request.completeExceptionally(new CancellationException(text).initCause(new TermEndedException(text, why)));
        requestShown.completeViews();
    }
}
