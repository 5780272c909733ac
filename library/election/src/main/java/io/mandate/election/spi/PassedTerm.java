package io.mandate.election.spi;

import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.TermFutures;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * A term that another process holds and has passed to this process as a {@link TermText}, for use with guards. Its real
 * deadline is unknown here, so it counts as valid until a guard refuses its token. Thread-safe.
 */
final class PassedTerm implements TermState {
    /** The remaining time that a valid term reports, since its real remaining time is unknown. */
    private static final Duration REMAINING = Duration.ofHours(1);

    private final String election;
    private final String candidate;
    private final long token;
    private final TermOrigin origin;
    private final Instant locked;
    private final CompletableFuture<TermEnd> end = new CompletableFuture<>();
    private final TermFutures shown = TermFutures.withoutRequest(this, end, Thread::startVirtualThread);

    /**
     * @param locked for a keyed lock, when its text was made, which stands for the time of acquisition;
     *     {@link Instant#EPOCH} for every other term
     */
    PassedTerm(String election, String candidate, long token, TermOrigin origin, Instant locked) {
        this.election = election;
        this.candidate = candidate;
        this.token = token;
        this.origin = origin;
        this.locked = locked;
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
    public boolean isOfLock() {
        return locked.isAfter(Instant.EPOCH);
    }

    @Override
    public Duration remaining() {
        return end.isDone() ? Duration.ZERO : REMAINING;
    }

    /**
     * Returns an artificial deadline. For a keyed lock it is {@code locked} plus {@link #remaining}, because the guards
     * subtract the remaining time from the deadline to learn whether the lock is so old that its fence may have been
     * deleted.
     */
    @Override
    public Instant deadline() {
        return (isOfLock() ? locked : Instant.now()).plus(remaining());
    }

    @Override
    public void requireValid(Duration margin) {
        if (end.isDone()) {
            throw new TermEndedException(this + " is over: " + end.join(), end.join());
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
        end.complete(TermEnd.SUPERSEDED);
    }

    @Override
    public String toString() {
        return "term " + token + " of " + candidate + " in election " + election;
    }
}
