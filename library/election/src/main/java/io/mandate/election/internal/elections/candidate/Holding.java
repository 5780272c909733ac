package io.mandate.election.internal.elections.candidate;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.LockReleases;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The implementation behind a {@code Leadership} or {@code LockHandle}: a term that the application holds, and the
 * action that releases it. Thread-safe.
 */
public final class Holding {
    private final HeldTerm term;
    private final boolean hasWaited;
    private final Runnable taken;
    private final Supplier<CompletableFuture<Void>> release;

    /**
     * Creates the state behind a term's handle.
     *
     * @param hasWaited whether another candidate was ahead in the queue
     * @param taken called when the caller has taken the term: from then on only the caller releases it
     * @param release called when the caller does nothing under the term any more; may be called again
     */
    Holding(HeldTerm term, boolean hasWaited, Runnable taken, Supplier<CompletableFuture<Void>> release) {
        this.term = term;
        this.hasWaited = hasWaited;
        this.taken = taken;
        this.release = release;
    }

    /** Returns a holding of the same term with a different release action, for another handle. */
    public Holding withRelease(Supplier<CompletableFuture<Void>> other) {
        return new Holding(term, hasWaited, taken, other);
    }

    /**
     * Marks the term as a lock's term, and records for guards when the previous holder and this holder release the
     * lock.
     */
    public Holding ofLock() {
        term.markAsLock();
        if (hasWaited) {
            LockReleases.note(term.election());
        }
        return withRelease(() -> {
            LockReleases.note(term.election());
            return release.get();
        });
    }

    /** Returns the term, and notes that the caller has taken it. From then on, only the caller releases the term. */
    public Term term() {
        taken.run();
        return term.term();
    }

    public boolean isOver() {
        return term.isOver();
    }

    /** Releases the term, and completes when the candidate has left the election. */
    public CompletableFuture<Void> release() {
        return release.get();
    }

    /** Ends the term for this reason, if it has not ended before, and releases it. */
    public CompletableFuture<Void> release(TermEnd why) {
        term.endHere(why);
        return release();
    }
}
