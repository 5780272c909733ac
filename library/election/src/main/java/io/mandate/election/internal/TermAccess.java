package io.mandate.election.internal;

import io.mandate.election.Term;
import java.util.function.Function;

/**
 * Gives the library access to the non-public side of a {@link Term}: it creates terms, returns their {@link TermState},
 * and ends a term that a guard has found to be stale. Thread-safe.
 */
public final class TermAccess {
    private static final FacadeAccess<Term, TermState> TERMS = new FacadeAccess<>(Term.class);

    private TermAccess() {}

    /** Registers the two conversions. Called once, by the initialiser of {@link Term}. */
    public static void install(Function<TermState, Term> create, Function<Term, TermState> state) {
        TERMS.install(create, state);
    }

    /** A term with this state. */
    public static Term of(TermState state) {
        return TERMS.create(state);
    }

    /** The state behind a term. */
    public static TermState stateOf(Term term) {
        return TERMS.behind(term);
    }

    /** Ends a term because a resource has accepted a larger token. */
    public static void superseded(Term term) {
        stateOf(term).superseded();
    }
}
