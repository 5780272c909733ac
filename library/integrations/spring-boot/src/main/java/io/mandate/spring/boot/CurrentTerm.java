package io.mandate.spring.boot;

import io.mandate.election.Term;
import io.mandate.election.job.JobPartition;
import java.util.Optional;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the term in which the current thread works. A term is available in {@link LeaderOnly},
 * {@link LeaderScheduled} and {@link WithLock} methods, in the {@code start} and {@code stop} methods of leader-only
 * beans, and in listeners of leadership events.
 *
 * <p>The term stays the same for the whole call, even if the instance loses the election and wins it again meanwhile.
 * In a Kotlin {@code suspend} function, the term follows the coroutine from thread to thread. Reactor operators must
 * read the term from their Reactor context instead, under the key {@code Term.class}.
 */
public final class CurrentTerm {
    static final ThreadLocal<@Nullable CurrentTerm> INNERMOST = new ThreadLocal<>();

    private final Term term;
    private final @Nullable CurrentTerm outer;

    private boolean cleansUp;

    /** @param outer that of the caller */
    CurrentTerm(Term term, @Nullable CurrentTerm outer) {
        this.term = term;
        this.outer = outer;
        this.cleansUp = outer != null && outer.cleansUp;
    }

    /**
     * Returns the term of the current call. If such calls are nested, returns the term of the innermost call.
     *
     * @throws IllegalStateException if the current thread is in none of the places that have a term
     */
    public static Term get() {
        CurrentTerm current = INNERMOST.get();
        if (current == null) {
            throw new IllegalStateException(
                    "this thread works in no term: call a @LeaderOnly method of another bean, or pass"
                            + " the term to this thread");
        }
        return current.term;
    }

    Term term() {
        return term;
    }

    /** The term of an election or a lock in a call or in one of its callers. */
    static Optional<Term> of(String election, @Nullable CurrentTerm innermost) {
        return find(election::equals, innermost);
    }

    /** The term of a partition of one of an election's jobs, in a call or in one of its callers. */
    static Optional<Term> ofPartitionIn(String election, @Nullable CurrentTerm innermost) {
        return find(
                name -> JobPartition.named(name).count() > 1
                        && name.substring(0, name.lastIndexOf('/') + 1).equals(election + "/jobs/"),
                innermost);
    }

    private static Optional<Term> find(Predicate<String> isElection, @Nullable CurrentTerm innermost) {
        CurrentTerm current = innermost;
        while (current != null && !isElection.test(current.term.election())) {
            current = current.outer;
        }
        return current == null ? Optional.empty() : Optional.of(current.term);
    }

    static CurrentTerm enter(Term term) {
        CurrentTerm entered = new CurrentTerm(term, INNERMOST.get());
        INNERMOST.set(entered);
        return entered;
    }

    /** Ends what {@link #enter} has begun. */
    void leave() {
        INNERMOST.set(outer);
    }

    /** Goes on with an intercepted call in this term, on whichever thread. */
    @Nullable
    Object proceed(MethodInvocation call) throws Throwable {
        CurrentTerm before = INNERMOST.get();
        INNERMOST.set(this);
        try {
            return call.proceed();
        } finally {
            INNERMOST.set(before);
        }
    }

    /** From now on this thread stops beans and tells listeners, which a refused call must not cut short. */
    void beginCleanUp() {
        cleansUp = true;
    }

    boolean cleansUp() {
        return cleansUp;
    }
}
