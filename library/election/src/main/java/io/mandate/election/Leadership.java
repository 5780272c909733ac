package io.mandate.election;

import io.mandate.election.internal.candidate.Holding;
import java.util.concurrent.CompletableFuture;

/**
 * A term that the caller holds, without a thread, until it closes this. If the term ends earlier, no thread is
 * interrupted: {@link Term#ended} reports it. Close this then too; the candidate can campaign again only after that.
 * Thread-safe.
 */
public final class Leadership implements AutoCloseable {
    private final Holding holding;

    Leadership(Holding holding) {
        this.holding = holding;
    }

    public Term term() {
        return holding.term();
    }

    /**
     * Releases the term, and completes when the next candidate may lead: at once, or a TTL later at most if the store
     * cannot be reached.
     */
    public CompletableFuture<Void> release() {
        return holding.release();
    }

    /**
     * As {@link #release()}, for work that stopped because the term was about to end: this reason is recorded for the
     * end of the term, instead of {@link TermEnd#RESIGNED}. A term that is over keeps its first reason.
     *
     * @param why for instance {@link TermEnd#STORE_UNREACHABLE} if a renewal was overdue
     */
    public CompletableFuture<Void> release(TermEnd why) {
        return holding.release(why);
    }

    /** As {@link #release()}, and waits. */
    @Override
    public void close() {
        release().join();
    }
}
