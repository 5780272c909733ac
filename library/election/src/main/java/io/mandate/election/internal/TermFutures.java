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
 * <p>Thread-safe.
 */
public final class TermFutures {
    /**
     * How long the user's executor gets to complete a future that the work may wait for, before a thread of the library
     * completes it. The work may occupy that executor's only thread.
     */
    private static final long EXECUTOR_NANOS_MAX = 100_000_000;

    /**
     * How long a stage of the end may hold up the other stages and the failure of the request. The wait has a limit,
     * because such a stage may itself wait for a service that awaits the request.
     */
    private static final long STAGE_NANOS_MAX = 200_000_000;

    private final TermState term;
    private final CompletableFuture<TermEnd> end = new CompletableFuture<>();
    private final CompletableFuture<Void> endStages = new CompletableFuture<>();
    private final CompletableFuture<Void> request = new CompletableFuture<>();
    private final SharedFuture<TermEnd> endShown = new SharedFuture<>(end);
    private final SharedFuture<Void> requestShown = new SharedFuture<>(request);

    public TermFutures(TermState term) {
        this.term = term;
    }

    /** Returns the futures of a term whose holder is never asked to resign. The executor completes them. */
    public static TermFutures withoutRequest(TermState term, CompletionStage<TermEnd> end, Executor executor) {
        TermFutures futures = new TermFutures(term);
        var _ = end.thenAcceptAsync(
                why -> {
                    futures.passSlowStageLater(why, executor);
                    futures.completeEnd(why);
                    futures.failRequest(why);
                },
                executor);
        return futures;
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
        show(end, () -> completeEnd(why), loop, workers);
    }

    public void showRequest(Scheduler loop, UserCodeExecutor workers) {
        show(request, () -> request.complete(null), loop, workers);
    }

    private static void show(CompletableFuture<?> future, Runnable complete, Scheduler loop, UserCodeExecutor workers) {
        loop.repeatUntil(future, EXECUTOR_NANOS_MAX, () -> workers.executeElsewhere(complete));
        workers.execute(complete);
    }

    /** Fails the request when the stages of the end have returned, or when all have begun and one is slow. */
    public void showLoss(TermEnd why, Scheduler loop, UserCodeExecutor workers) {
        loop.repeatUntil(request, STAGE_NANOS_MAX, () -> workers.executeElsewhere(() -> failRequest(why)));
        var _ = endStages.thenRun(() -> workers.execute(() -> failRequest(why)));
    }

    private void passSlowStageLater(TermEnd why, Executor executor) {
        var _ = endStages
                .copy()
                .orTimeout(STAGE_NANOS_MAX, TimeUnit.NANOSECONDS)
                .exceptionallyAsync(
                        _ -> {
                            if (!request.isDone()) {
                                passSlowStageLater(why, executor);
                                failRequest(why);
                            }
                            return null;
                        },
                        executor);
    }

    private void completeEnd(TermEnd why) {
        if (end.complete(why)) {
            endStages.complete(null);
        }
    }

    /**
     * First runs the stages of the end that still wait behind a slow one, because a stage on either future would
     * otherwise see the failure. A cancellation ends only the coroutine that awaits the request, where another failure
     * would end its scope.
     */
    private void failRequest(TermEnd why) {
        completeEnd(why);
        endShown.completeViews();
        String text = term + " has ended without a request to resign: " + why;
        request.completeExceptionally(new CancellationException(text).initCause(new TermEndedException(text, why)));
    }
}
