package io.mandate.election.internal.elections.candidate;

import io.mandate.election.internal.elections.origin.Clearance;
import io.mandate.election.internal.threads.WorkThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * One attempt of a candidate to lead, from joining the queue until leaving it, which may span several terms. Subclasses
 * define what happens in a term: running work, running scheduled jobs, or giving the caller a handle. The
 * {@link Candidate} calls the methods on the event loop, so they must not run users' code.
 */
public abstract class Campaign {
    private final CompletableFuture<Void> left;

    protected Campaign(WorkThreads threads) {
        left = threads.afterWork();
    }

    /**
     * Called when a term has begun. The implementation must call {@link Candidate#workReturned} when no work runs in
     * that term any more.
     */
    protected abstract void began(HeldTerm term);

    /**
     * Whether the candidate campaigns again after every term, and not just until some work is done. Only such a
     * campaign honours weights and hand-over requests. Any thread may call this.
     */
    protected boolean isEndless() {
        return false;
    }

    /** Whether this campaign belongs to a move, and so may lead even in a store that the election has left. */
    protected boolean movesElection() {
        return false;
    }

    /** Called when the candidate has found another candidate ahead of it in the queue. */
    protected void waits() {}

    /** Called when the candidate is about to leave, because a move has put its lock in another store. */
    protected void lockIs(Clearance.Elsewhere elsewhere) {}

    /**
     * Called on a worker thread after the candidate has left. Returns true if the campaign continues with a new
     * candidate in another store, and false if the campaign is over.
     */
    protected boolean continuesElsewhere() {
        return false;
    }

    /** Returns how much work the candidate has, if the campaign is endless. */
    protected int weight() {
        return 0;
    }

    /**
     * Called with true when another candidate begins to wait for a hand-over that interrupts no running job, and with
     * false when no candidate waits for that any more.
     */
    protected void outranked(boolean outranked) {}

    /** Called when the work is asked to finish. The term is still valid. */
    protected void askedToFinish() {}

    /** Called when the term is over. The implementation must stop work that still runs. */
    protected abstract void ended();

    /** Called when the drain timeout has passed since the work was asked to finish. */
    protected abstract void drainOverdue();

    /**
     * Called when the drain timeout has passed since the candidate was closed. The default does nothing, so closing
     * keeps waiting for the interrupted work, which may still write.
     */
    protected void closeOverdue() {}

    /**
     * Releases a term whose handle the caller has not retrieved. Called on any thread when the candidate resigns or is
     * closed.
     */
    protected void withdraw() {}

    /** Completes the caller's future, on a worker's thread. */
    protected abstract void complete();

    /**
     * Ends the campaign on a worker thread, unless it continues in another store. Called when the candidate has left
     * the election: its work has returned and its key is deleted.
     */
    final void left(Executor workers) {
        workers.execute(() -> {
            if (!continuesElsewhere()) {
                complete();
                left.complete(null);
            }
        });
    }

    /** Completes after the candidate has left and the caller's future was completed. */
    public final CompletableFuture<Void> left() {
        return left;
    }
}
