package io.mandate.testkit.internal;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermFutures;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * A term that never expires, with which tests of guards simulate a leader that was paused just after checking its
 * deadline. It stays valid until a guard refuses its token. Thread-safe.
 */
public final class StoppedTerm implements TermState {
    private final String election;
    private final String candidate;
    private final long token;
    private final TermOrigin origin;
    private final CompletableFuture<TermEnd> ended = new CompletableFuture<>();
    private final TermFutures shown = TermFutures.withoutRequest(this, ended, Runnable::run);

    private StoppedTerm(String election, String candidate, long token, TermOrigin origin) {
        this.origin = origin;
        this.election = election;
        this.candidate = candidate;
        this.token = token;
    }

    /** Returns a term that no store has issued, so its token has no origin. */
    public static Term of(String election, String candidate, long token) {
        return of(election, candidate, token, TermOrigin.none(token));
    }

    /** Returns a term whose token has the origin that the test supplies. */
    public static Term of(String election, String candidate, long token, TermOrigin origin) {
        return TermAccess.of(new StoppedTerm(election, candidate, token, origin));
    }

    /** Returns a copy of the term that never expires, as if its holder were paused now. */
    public static Term of(Term term) {
        return in(term.election(), term);
    }

    /** As {@link #of(Term)}, in another election. */
    public static Term in(String election, Term term) {
        return of(
                election,
                term.candidate(),
                term.token(),
                TermAccess.stateOf(term).origin());
    }

    @Override
    public String election() {
        return election;
    }

    @Override
    public String candidate() {
        return candidate;
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public TermOrigin origin() {
        return origin;
    }

    @Override
    public Duration remaining() {
        return Duration.ofHours(1);
    }

    @Override
    public Instant deadline() {
        return Instant.MAX;
    }

    @Override
    public void requireValid(Duration margin) {
        if (ended.isDone()) {
            throw new TermEndedException(this + " is over: " + ended.join(), ended.join());
        }
    }

    @Override
    public CompletableFuture<TermEnd> ended() {
        return shown.ended();
    }

    @Override
    public CompletableFuture<Void> resignRequested() {
        return shown.resignRequested();
    }

    @Override
    public void superseded() {
        ended.complete(TermEnd.SUPERSEDED);
    }

    @Override
    public String toString() {
        return "term " + token + " of " + candidate + " in election " + election;
    }
}
