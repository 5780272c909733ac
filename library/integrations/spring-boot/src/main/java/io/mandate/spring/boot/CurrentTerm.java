package io.mandate.spring.boot;

import io.mandate.election.Term;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The term in which this thread works: within {@link LeaderOnly} and {@link LeaderScheduled} methods, the start and
 * stop of such beans, and listeners of leadership events. It stays the same during the call, also if the instance leads
 * again later.
 */
public final class CurrentTerm {
    private static final ThreadLocal<@Nullable CurrentTerm> INNERMOST = new ThreadLocal<>();

    private final Term term;
    private final @Nullable CurrentTerm outer = INNERMOST.get();

    private boolean cleansUp;

    private CurrentTerm(Term term) {
        this.term = term;
        this.cleansUp = cleansUp();
    }

    /**
     * The term of the innermost such call.
     *
     * @throws IllegalStateException outside of them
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

    static Optional<Term> of(String election) {
        CurrentTerm current = INNERMOST.get();
        while (current != null && !current.term.election().equals(election)) {
            current = current.outer;
        }
        return current == null ? Optional.empty() : Optional.of(current.term);
    }

    static CurrentTerm enter(Term term) {
        CurrentTerm entered = new CurrentTerm(term);
        INNERMOST.set(entered);
        return entered;
    }

    /** From now on this thread stops beans and tells listeners, which a refused call must not cut short. */
    void beginCleanUp() {
        cleansUp = true;
    }

    static boolean cleansUp() {
        CurrentTerm current = INNERMOST.get();
        return current != null && current.cleansUp;
    }

    void leave() {
        INNERMOST.set(outer);
    }
}
