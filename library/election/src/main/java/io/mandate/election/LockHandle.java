package io.mandate.election;

import io.mandate.election.internal.candidate.Holding;
import java.util.concurrent.CompletableFuture;

/**
 * An acquired lock; closing the handle unlocks it. If the lock is lost earlier, no thread is interrupted:
 * {@link Term#ended} reports it. Close the handle then too. Thread-safe.
 */
public final class LockHandle implements AutoCloseable {
    private final Holding holding;

    LockHandle(Holding holding) {
        this.holding = holding;
    }

    Holding holding() {
        return holding;
    }

    /**
     * The term of this acquisition: its token is larger than that of every earlier acquisition. Handles of a reentrant
     * lock that a thread acquired again have the same term.
     */
    public Term term() {
        return holding.term();
    }

    /**
     * Unlocks, and completes when the next may acquire the lock: at once, or a TTL later at most if the store cannot be
     * reached. While a reentrant lock has other open handles, this closes its own and completes at once.
     */
    public CompletableFuture<Void> unlock() {
        return holding.release();
    }

    /**
     * As {@link #unlock()}, for a critical section that was left because the lock was about to be lost: the term ends
     * for this reason, at once, also for other handles of a reentrant lock. A term that is over keeps its first reason.
     */
    public CompletableFuture<Void> unlock(TermEnd why) {
        return holding.release(why);
    }

    /** As {@link #unlock()}, and waits. */
    @Override
    public void close() {
        unlock().join();
    }
}
