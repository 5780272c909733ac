package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A kept job's run, as the calls within it see it. Thread-safe. */
public final class KeptRun {
    final Term term;

    /** Whether the work may go on after its term. */
    private final BooleanSupplier lasts;

    /** Whether the run has yet to subscribe to its method's stream. */
    private final AtomicBoolean expectsStream;

    private volatile @Nullable CompletableFuture<Void> stream;

    public KeptRun(Term term, BooleanSupplier lasts, boolean expectsStream) {
        this.term = term;
        this.lasts = lasts;
        this.expectsStream = new AtomicBoolean(expectsStream);
    }

    private static Optional<KeptRun> of(@Nullable TermScope scope) {
        return Optional.ofNullable(scope).map(within -> within.run);
    }

    /** Whether work of this term goes on after the term, because it belongs to a run that nobody has replaced. */
    public static boolean lasts(Term term, @Nullable TermScope scope) {
        return of(scope)
                .filter(run -> run.term == term && run.lasts.getAsBoolean())
                .isPresent();
    }

    /** Returns the future that the job's stream has to complete. Only the run's first subscription gets it. */
    static Optional<CompletableFuture<Void>> takeStream(@Nullable TermScope scope) {
        return of(scope).filter(run -> run.expectsStream.getAndSet(false)).map(run -> {
            CompletableFuture<Void> taken = new CompletableFuture<>();
            run.stream = taken;
            return taken;
        });
    }

    /** Runs work as a part of this run. If the work is interrupted, the run's stream is cancelled. */
    public <T> T call(Callable<T> work) throws Exception {
        try {
            return new TermScope(this).call(work);
        } finally {
            if (stream != null && Thread.currentThread().isInterrupted()) {
                stream.cancel(true);
            }
        }
    }

    /** Waits for the stream that the run has subscribed to, if any. An interruption cancels the stream. */
    public void awaitStream() throws Exception {
        if (stream != null) {
            JobResults.await(stream);
        }
    }
}
