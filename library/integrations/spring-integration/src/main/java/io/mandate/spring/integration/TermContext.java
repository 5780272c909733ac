package io.mandate.spring.integration;

import io.mandate.election.Election;
import io.mandate.election.Term;
import org.springframework.integration.leader.Context;

/** The context of a candidate during one term, as its callbacks and events get it. Thread-safe. */
public final class TermContext implements Context {
    private final Election election;
    private final Term term;

    TermContext(Election election, Term term) {
        this.election = election;
        this.term = term;
    }

    /** The term, for guards. */
    public Term term() {
        return term;
    }

    /** Whether the term lasted a moment ago. Only a guard can make a write depend on that. */
    @Override
    public boolean isLeader() {
        return !term.remaining().isZero();
    }

    /** Hands over, and campaigns again behind the others. Does not wait; has no effect after this term. */
    @Override
    public void yield() {
        if (isLeader()) {
            election.resign();
        }
    }

    @Override
    public String getRole() {
        return term.election();
    }

    @Override
    public String toString() {
        return term.toString();
    }
}
