package io.mandate.election;

import io.mandate.election.internal.elections.candidate.Holding;
import java.util.concurrent.CompletableFuture;

/**
 * A term that the caller holds until it closes this object; {@link Election#lead} returns one. No work thread belongs
 * to the term.
 *
 * <p>If the term ends earlier, no thread is interrupted, and {@link Term#ended} reports the end. Close this object in
 * that case too, because the candidate cannot campaign again before. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class Leadership implements AutoCloseable {
    private final Holding holding;

    Leadership(Holding holding) {
        this.holding = holding;
    }

    /** Returns the term, which the holder passes to guards. */
    public Term term() {
        return holding.term();
    }

    /**
     * Releases the term without blocking. The returned future completes when the next candidate may lead: when the
     * store has answered, or after one TTL at most if the store cannot be reached.
     */
    public CompletableFuture<Void> release() {
        return holding.release();
    }

    /**
     * Releases the term as {@link #release()} does, and records the given reason instead of {@link TermEnd#RESIGNED}.
     * Use this method if the work stopped because the term was about to end. A term that has already ended keeps its
     * first reason.
     *
     * @param why the reason, for example {@link TermEnd#STORE_UNREACHABLE} if a renewal was overdue
     */
    public CompletableFuture<Void> release(TermEnd why) {
        return holding.release(why);
    }

    /** {@linkplain #release() Releases} the term, and waits until the next candidate may lead. */
    @Override
    public void close() {
        release().join();
    }
}
