package io.mandate.demo;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * A real term whose deadline is not checked again, as in a process that was stopped after the guard's last check. That
 * moment is too short to hit with a signal, and only a write that is already past it shows the comparison of tokens.
 *
 * <p>No public API allows this, on purpose. So this class reaches into the library, and nobody else can call it.
 */
final class UncheckedTerm implements TermState {
    private final Term real;

    private UncheckedTerm(Term real) {
        this.real = real;
    }

    static Term of(Term real) {
        return TermAccess.of(new UncheckedTerm(real));
    }

    @Override
    public void requireValid(Duration margin) {
        // The caller has checked the real term before it was stopped.
    }

    @Override
    public void superseded() {
        // The real term ends as it would without a guard.
    }

    @Override
    public String election() {
        return real.election();
    }

    @Override
    public String candidate() {
        return real.candidate();
    }

    @Override
    public long token() {
        return real.token();
    }

    @Override
    public Duration remaining() {
        return real.remaining();
    }

    @Override
    public Instant deadline() {
        return real.deadline();
    }

    @Override
    public CompletableFuture<TermEnd> ended() {
        return real.ended();
    }

    @Override
    public CompletableFuture<Void> resignRequested() {
        return real.resignRequested();
    }

    @Override
    public String toString() {
        return real.toString();
    }
}
