package io.mandate.election.internal;

import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.shared.SharedFuture;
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
 * <p>The methods that complete a future run the application's stages. Call them on a thread for the application's code,
 * and under no lock. Thread-safe.
 */
public final class TermFutures {
    /**
     * How long the failure of the request waits for the stages of the end. The wait has a limit, because such a stage
     * may itself wait for a service that awaits the request.
     */
    public static final long STAGES_NANOS_MAX = 200_000_000;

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
                    var _ = futures.endStages
                            .completeOnTimeout(null, STAGES_NANOS_MAX, TimeUnit.NANOSECONDS)
                            .thenRunAsync(() -> futures.failRequest(why), executor);
                    futures.completeEnd(why);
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

    public boolean hasEnded() {
        return end.isDone();
    }

    public Future.State requestState() {
        return request.state();
    }

    /** Returns a stage that completes when the end has, and the application's stages on it have returned. */
    public CompletionStage<Void> afterEnd() {
        return endStages;
    }

    public void completeEnd(TermEnd why) {
        if (end.complete(why)) {
            endStages.complete(null);
        }
    }

    public void completeRequest() {
        request.complete(null);
    }

    /** A cancellation ends only the coroutine that awaits the request, where another failure would end its scope. */
    public void failRequest(TermEnd why) {
        completeEnd(why);
        String text = term + " has ended without a request to resign: " + why;
        request.completeExceptionally(new CancellationException(text).initCause(new TermEndedException(text, why)));
    }
}
