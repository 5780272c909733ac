package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.job.JobPartition;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * The term of one call, with the scopes of its callers. Each thread knows its innermost scope, from which
 * {@code CurrentTerm} reads.
 */
public final class TermScope {
    public static final ThreadLocal<@Nullable TermScope> INNERMOST = new ThreadLocal<>();

    private final Term term;
    private final @Nullable TermScope outer;

    private boolean cleansUp;

    /** Whether this is the scope of a kept job's run, and that run may go on after its term. */
    private BooleanSupplier lasts = () -> false;

    /** Whether this is the scope of a run whose task has yet to subscribe to the method's stream. */
    private boolean expectsStream;

    private volatile @Nullable CompletableFuture<Void> stream;
    private volatile boolean hasEnded;

    /** Whether this is the scope of a task that a kept job's run has handed over. */
    private boolean isOfTask;

    /** @param outer the caller's scope */
    TermScope(Term term, @Nullable TermScope outer) {
        this.term = term;
        this.outer = outer;
        this.cleansUp = outer != null && outer.cleansUp;
    }

    /** Returns the scope of a kept job's run, which no thread has entered. */
    public static TermScope ofKeptRun(Term term, BooleanSupplier lasts, boolean expectsStream) {
        TermScope scope = new TermScope(term, null);
        scope.lasts = lasts;
        scope.expectsStream = expectsStream;
        return scope;
    }

    /**
     * Whether work of this term goes on after the term, because it belongs to a kept job's run that nobody has
     * replaced.
     */
    public static boolean lasts(Term term, @Nullable TermScope innermost) {
        return innermost != null
                && ((innermost.term == term && innermost.lasts.getAsBoolean()) || lasts(term, innermost.outer));
    }

    /** Notes that the kept job's run has ended, so that its tasks no longer last beyond the term. */
    public void end() {
        hasEnded = true;
    }

    /**
     * Returns the scope for a task that this thread hands over; empty outside a kept job. The task counts as the leader
     * while the run lasts or the term is valid, so that a hand-over or a pause does not skip its calls.
     */
    public static Optional<TermScope> forTask() {
        TermScope run = outermost(INNERMOST.get());
        if (run == null || run.isOfTask || !run.lasts.getAsBoolean()) {
            return Optional.ofNullable(run).filter(scope -> scope.isOfTask);
        }
        TermScope task = ofKeptRun(run.term, () -> !run.hasEnded && run.lasts.getAsBoolean(), false);
        task.isOfTask = true;
        return Optional.of(task);
    }

    /**
     * Whether the work is a task that has outlived its run and this term, and so asks for admission as any caller does.
     */
    public static boolean hasOutlived(Term term, @Nullable TermScope innermost) {
        TermScope first = outermost(innermost);
        return first != null
                && first.isOfTask
                && first.term == term
                && !lasts(term, innermost)
                && term.remaining().isZero();
    }

    private static @Nullable TermScope outermost(@Nullable TermScope scope) {
        return scope == null || scope.outer == null ? scope : outermost(scope.outer);
    }

    /** Returns the future that the stream of a kept job has to complete. Only the run's first subscription gets it. */
    Optional<CompletableFuture<Void>> takeStream() {
        if (!expectsStream) {
            return Optional.empty();
        }
        expectsStream = false;
        CompletableFuture<Void> taken = new CompletableFuture<>();
        stream = taken;
        return Optional.of(taken);
    }

    /** Waits for the stream that the run has subscribed to, if any. An interruption cancels the stream. */
    public void awaitStream() throws Exception {
        if (stream != null) {
            JobResults.await(stream);
        }
    }

    /**
     * Runs work with this scope as the thread's innermost scope. If the work is interrupted, its stream is cancelled.
     */
    public <T> T call(Callable<T> work) throws Exception {
        TermScope before = INNERMOST.get();
        INNERMOST.set(this);
        try {
            return work.call();
        } finally {
            INNERMOST.set(before);
            if (stream != null && Thread.currentThread().isInterrupted()) {
                stream.cancel(true);
            }
        }
    }

    public Term term() {
        return term;
    }

    /** Returns the term of the named election or lock in this scope or an enclosing one, or empty if none has it. */
    public static Optional<Term> of(String election, @Nullable TermScope innermost) {
        return find(election::equals, innermost);
    }

    /**
     * Searches this scope and the enclosing ones for the term of a job partition, whose job must belong to the named
     * election. The result is empty if there is no such term.
     */
    public static Optional<Term> ofPartitionIn(String election, @Nullable TermScope innermost) {
        return find(
                name -> JobPartition.named(name).count() > 1
                        && name.substring(0, name.lastIndexOf('/') + 1).equals(election + "/jobs/"),
                innermost);
    }

    private static Optional<Term> find(Predicate<String> isElection, @Nullable TermScope innermost) {
        TermScope current = innermost;
        while (current != null && !isElection.test(current.term.election())) {
            current = current.outer;
        }
        return current == null ? Optional.empty() : Optional.of(current.term);
    }

    public static TermScope enter(Term term) {
        TermScope entered = new TermScope(term, INNERMOST.get());
        INNERMOST.set(entered);
        return entered;
    }

    /** Undoes {@link #enter}: makes the enclosing scope this thread's innermost scope again. */
    public void leave() {
        INNERMOST.set(outer);
    }

    /** Proceeds with an intercepted call, with this scope as the current thread's innermost scope until it returns. */
    @Nullable
    Object proceed(MethodInvocation call) throws Throwable {
        TermScope before = INNERMOST.get();
        INNERMOST.set(this);
        try {
            return call.proceed();
        } finally {
            INNERMOST.set(before);
        }
    }

    /**
     * Marks this scope as clean-up work, which stops beans and notifies listeners. Leader-only calls in it do not throw
     * if the term has ended, because that would abort the clean-up.
     */
    public void beginCleanUp() {
        cleansUp = true;
    }

    public boolean cleansUp() {
        return cleansUp;
    }
}
