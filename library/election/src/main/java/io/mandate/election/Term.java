package io.mandate.election;

import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * One uninterrupted holding of an election: authority that is limited in time, and numbered.
 *
 * <p>There is no method {@code isLeader()}, because its answer may be outdated before it is used: a process can be
 * paused between the check and the write. Work calls {@link #requireValid} before each longer step, and a guard of the
 * resource decides by comparing {@linkplain #token tokens}. (M. Kleppmann: How to do distributed locking, 2016.)
 *
 * <p>The deadline is counted on this machine's clocks from before the last renewal was sent, so it is never later than
 * the store's. When it passes, the term is over, without a message from the store. Only the library creates terms;
 * tests get theirs from the test kit. Thread-safe.
 */
public final class Term {
    static {
        TermAccess.install(Term::new, term -> term.state);
    }

    private final TermState state;

    private Term(TermState state) {
        this.state = state;
    }

    /** The election's name. */
    public String election() {
        return state.election();
    }

    /** The name of the candidate that holds it. */
    public String candidate() {
        return state.candidate();
    }

    /** The fencing token: larger than that of every earlier term of this election. Above 0. */
    public long token() {
        return state.token();
    }

    /** How long the term lasts unless it is renewed; zero once it is over. */
    public Duration remaining() {
        return state.remaining();
    }

    /**
     * When the term ends unless it is renewed, by this machine's wall clock. For display: do not compare it with the
     * clock of another machine.
     */
    public Instant deadline() {
        return state.deadline();
    }

    /**
     * Returns if the term lasts for at least this long without another renewal.
     *
     * @param margin how long the next step takes; zero or more
     * @throws TermEndedException if it is over, or ends sooner
     */
    public void requireValid(Duration margin) {
        state.requireValid(margin);
    }

    /** Completes with the reason when the term is over, on a worker thread. */
    public CompletableFuture<TermEnd> ended() {
        return state.ended();
    }

    /** Completes when the holder is asked to finish. It still leads; the election is released when its work returns. */
    public CompletableFuture<Void> resignRequested() {
        return state.resignRequested();
    }

    /**
     * Ends this term, because a resource has seen a larger token.
     *
     * @deprecated throw {@link io.mandate.election.guard.StaleTokenException#of}, which ends the term too
     */
    @Deprecated
    public void superseded() {
        state.superseded();
    }

    @Override
    public String toString() {
        return state.toString();
    }
}
