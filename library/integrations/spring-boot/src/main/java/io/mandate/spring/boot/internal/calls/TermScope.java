package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.job.JobPartition;
import java.util.Optional;
import java.util.concurrent.Callable;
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

    /** The kept job's run to which this scope belongs; null outside one. */
    final @Nullable KeptRun run;

    private boolean cleansUp;

    /** @param outer the caller's scope */
    TermScope(Term term, @Nullable TermScope outer) {
        this.term = term;
        this.outer = outer;
        this.run = outer == null ? null : outer.run;
        this.cleansUp = outer != null && outer.cleansUp;
    }

    TermScope(KeptRun run) {
        this.term = run.term;
        this.outer = null;
        this.run = run;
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

    /** Runs work with this scope as the current thread's innermost scope. */
    public <T> T call(Callable<T> work) throws Exception {
        TermScope before = INNERMOST.get();
        INNERMOST.set(this);
        try {
            return work.call();
        } finally {
            INNERMOST.set(before);
        }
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
