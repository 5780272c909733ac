package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A term whose holder does not know better: it is valid until a guard ends it, like that of a leader that was paused
 * after its last check of the deadline.
 */
public final class FixedTerm implements TermState {
    private final String election;
    private final long token;
    private final TermOrigin origin;
    private final CompletableFuture<TermEnd> ended = new CompletableFuture<>();
    private Instant deadline = Instant.EPOCH;
    private boolean ofLock;

    public static Term of(long token) {
        return of("billing", token);
    }

    public static Term of(String election, long token) {
        return TermAccess.of(new FixedTerm(election, token, TermOrigin.none(token)));
    }

    /** A term of a counter whose tokens begin at 1. Its {@code number} tells it from others with the same token. */
    public static Term ofCounter(int counter, long token, long number) {
        TermOrigin origin = new TermOrigin(token, TermOrigin.writer(counter, number), 1, List.of());
        return TermAccess.of(new FixedTerm("billing", token, origin));
    }

    /** The first term after election "billing" was moved to another store, under this name. */
    public static Term moved(String election) {
        long token = 5_000_000_000_000_001L;
        TermOrigin origin = new TermOrigin(1, TermOrigin.writer(TermOrigin.COUNTER_MAX, -1), token, List.of("billing"));
        return TermAccess.of(new FixedTerm(election, token, origin));
    }

    /** The first term after a move to another counter. */
    public static Term moved(int counter, long token) {
        TermOrigin origin = new TermOrigin(1, TermOrigin.writer(counter, 1), token, List.of("billing"));
        return TermAccess.of(new FixedTerm("billing", token, origin));
    }

    /** A term of a lock, of a counter whose tokens begin at {@code since}. Its clocks stand still. */
    public static Term ofLock(String lock, int counter, long since, long token, Instant now) {
        FixedTerm term =
                new FixedTerm(lock, token, new TermOrigin(token, TermOrigin.writer(counter, token), since, List.of()));
        term.ofLock = true;
        Term locked = TermAccess.of(term);
        setClock(locked, now);
        return locked;
    }

    /** Sets the wall clock of a term's holder. */
    public static void setClock(Term term, Instant now) {
        ((FixedTerm) TermAccess.stateOf(term)).deadline = now.plus(term.remaining());
    }

    /** Ends a term that {@link #of} made. */
    public static void end(Term term, TermEnd why) {
        ((FixedTerm) TermAccess.stateOf(term)).ended.complete(why);
    }

    private FixedTerm(String election, long token, TermOrigin origin) {
        this.election = election;
        this.token = token;
        this.origin = origin;
    }

    @Override
    public TermOrigin origin() {
        return origin;
    }

    @Override
    public String election() {
        return election;
    }

    @Override
    public String candidate() {
        return "host-" + token;
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public Duration remaining() {
        return ended.isDone() ? Duration.ZERO : Duration.ofHours(1);
    }

    @Override
    public Instant deadline() {
        return deadline;
    }

    @Override
    public boolean isOfLock() {
        return ofLock;
    }

    @Override
    public void requireValid(Duration margin) {
        if (ended.isDone()) {
            throw new TermEndedException("term " + token + " is over", ended.join());
        }
    }

    @Override
    public CompletableFuture<TermEnd> ended() {
        return ended;
    }

    @Override
    public CompletableFuture<Void> resignRequested() {
        return new CompletableFuture<>();
    }

    @Override
    public void superseded() {
        ended.complete(TermEnd.SUPERSEDED);
    }
}
