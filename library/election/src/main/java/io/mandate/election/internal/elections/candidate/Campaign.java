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

    /** A term has begun. Must call {@link Candidate#workReturned} when nothing is done under it any more. */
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

    /** Whether the campaign goes on with another candidate, now that its candidate has left. On a worker's thread. */
    protected boolean continuesElsewhere() {
        return false;
    }

    /** Returns how much work the candidate has, if the campaign is endless. */
    protected int weight() {
        return 0;
    }

    /** Another candidate has begun, or ceased, to wait for a hand-over that interrupts nothing. */
    protected void outranked(boolean outranked) {}

    /** The work is asked to finish. */
    protected void askedToFinish() {}

    /** The term is over: work that still runs must stop. */
    protected abstract void ended();

    /** The drain timeout has passed since the work was asked to finish. */
    protected abstract void drainOverdue();

    /**
     * The drain timeout has passed since the candidate was closed. By default closing waits for the interrupted work,
     * which may still write.
     */
    protected void closeOverdue() {}

    /** The candidate resigns or is closed: releases a term that the caller has not taken. From any thread. */
    protected void withdraw() {}

    /** Completes the caller's future, on a worker's thread. */
    protected abstract void complete();

    /** The candidate has left the election: its work has returned and its key is deleted. */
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
