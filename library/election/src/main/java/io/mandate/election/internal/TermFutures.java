package io.mandate.election.internal;

import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.spi.SharedFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The futures that a term shows to its holder. Thread-safe. */
public record TermFutures(SharedFuture<TermEnd> ended, SharedFuture<Void> resignRequested) {
    /**
     * How long after a term's end its future for a request to resign fails. Work that also waits for the end, or for
     * its interruption, so learns of these first.
     */
    public static final long FAILURE_DELAY_NANOS = 100_000_000;

    /** Returns the futures of a term whose holder is never asked to resign. */
    public static TermFutures withoutRequest(TermState term, Supplier<CompletableFuture<TermEnd>> end) {
        Executor later = CompletableFuture.delayedExecutor(FAILURE_DELAY_NANOS, TimeUnit.NANOSECONDS);
        return new TermFutures(
                new SharedFuture<>(end),
                new SharedFuture<>(() -> end.get()
                        .thenAcceptAsync(
                                why -> {
                                    throw unrequested(term, why);
                                },
                                later)));
    }

    /** Returns the failure of a request to resign that can no longer come. */
    public static TermEndedException unrequested(TermState term, TermEnd why) {
        return new TermEndedException(term + " has ended without a request to resign: " + why, why);
    }
}
