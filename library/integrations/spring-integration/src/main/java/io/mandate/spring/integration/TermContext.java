package io.mandate.spring.integration;

import io.mandate.election.Election;
import io.mandate.election.Term;
import org.springframework.integration.leader.Context;

/**
 * The Spring Integration {@link Context} that a candidate's callbacks and events receive. Each context belongs to one
 * term. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class TermContext implements Context {
    private final Election election;
    private final Term term;
    private volatile boolean isRevoked;

    TermContext(Election election, Term term) {
        this.election = election;
        this.term = term;
    }

    /** Returns the term, which you pass to guards. */
    public Term term() {
        return term;
    }

    /**
     * Returns whether the term is still valid, and the role has not been revoked. The answer can be out of date by the
     * time you act on it, so protect writes with a guard.
     */
    @Override
    public boolean isLeader() {
        return !isRevoked && !term.remaining().isZero();
    }

    /**
     * Makes {@link #isLeader} return false. In a hand-over, the term itself stays valid until the endpoints have
     * stopped, so that guards accept their last writes.
     */
    void revoke() {
        isRevoked = true;
    }

    /**
     * Hands the election over, and campaigns again behind the other candidates. Does not wait for the hand-over, and
     * has no effect after this term has ended.
     */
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
