package io.mandate.election;

import io.mandate.election.internal.elections.candidate.Holding;
import java.util.concurrent.CompletableFuture;

/**
 * One acquisition of a {@link DistributedLock}. Closing the handle releases the lock.
 *
 * <p>If the lock is lost earlier, no thread is interrupted, and {@link Term#ended} reports the loss. Close the handle
 * in that case too. This class is thread-safe.
 *
 * @apiNote For applications.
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
     * Returns the term of this acquisition, whose fencing token is larger than the token of every earlier acquisition.
     * If a thread acquires a reentrant lock again, all its handles have the same term.
     */
    public Term term() {
        return holding.term();
    }

    /**
     * Releases the lock without blocking. The returned future completes when the next caller may acquire the lock: when
     * the store has answered, or after one TTL at most if the store cannot be reached.
     *
     * <p>If a reentrant lock has other open handles, this method closes only this handle, and the future completes at
     * once.
     */
    public CompletableFuture<Void> unlock() {
        return holding.release();
    }

    /**
     * Releases the lock as {@link #unlock()} does, and ends the term for the given reason. Use this method if the
     * critical section was left because the lock was about to be lost. The term ends at once, also for the other
     * handles of a reentrant lock. A term that has already ended keeps its first reason.
     */
    public CompletableFuture<Void> unlock(TermEnd why) {
        return holding.release(why);
    }

    /** {@linkplain #unlock() Releases} the lock, and waits until the release is complete. */
    @Override
    public void close() {
        unlock().join();
    }
}
