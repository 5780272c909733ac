package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A kept job's run, or a task that it has handed over, as the calls within it see it. Thread-safe. */
public final class KeptRun {
    final Term term;

    /** Whether the work may go on after its term. */
    private final BooleanSupplier lasts;

    private final boolean isTask;

    /** Whether the run has yet to subscribe to its method's stream. */
    private final AtomicBoolean expectsStream;

    private volatile @Nullable CompletableFuture<Void> stream;
    private volatile boolean hasEnded;

    public KeptRun(Term term, BooleanSupplier lasts, boolean expectsStream) {
        this(term, lasts, expectsStream, false);
    }

    private KeptRun(Term term, BooleanSupplier lasts, boolean expectsStream, boolean isTask) {
        this.term = term;
        this.lasts = lasts;
        this.expectsStream = new AtomicBoolean(expectsStream);
        this.isTask = isTask;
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

    /**
     * Whether the work is a task that has outlived its run and this term, and so asks for admission as any caller does.
     */
    public static boolean hasOutlived(Term term, @Nullable TermScope scope) {
        return of(scope).filter(run -> run.isTask && run.term == term).isPresent()
                && !lasts(term, scope)
                && term.remaining().isZero();
    }

    /**
     * Returns the task that this thread hands over; empty outside a kept job. The task counts as the leader while the
     * run lasts or the term is valid, so that a hand-over or a pause does not skip its calls.
     */
    public static Optional<KeptRun> forTask() {
        return of(TermScope.INNERMOST.get())
                .filter(run -> run.isTask || run.lasts.getAsBoolean())
                .map(run -> run.isTask
                        ? run
                        : new KeptRun(run.term, () -> !run.hasEnded && run.lasts.getAsBoolean(), false, true));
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

    /** Notes that the run has ended, so that its tasks no longer last beyond the term. */
    public void end() {
        hasEnded = true;
    }
}
