package io.mandate.election.internal.elections.candidate;

import io.mandate.election.TermEndedException;
import io.mandate.election.TermWork;
import io.mandate.election.internal.threads.InterruptibleRun;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A campaign that runs the application's work on a worker thread once the candidate leads, as
 * {@code Election.whileLeading} does. If the term ends first, the work is interrupted, and runs again in the
 * candidate's next term.
 *
 * @param <T> the result of the work
 */
public final class WorkCampaign<T extends @Nullable Object> extends Campaign {
    private final Candidate candidate;
    private final TermWork<T> work;
    private final CompletableFuture<T> result;
    private volatile @Nullable InterruptibleRun run;
    private volatile boolean abandoned;
    private volatile boolean done;
    private volatile boolean completed;
    private volatile @Nullable T value;
    private volatile @Nullable Throwable failure;

    WorkCampaign(Candidate candidate, TermWork<T> work) {
        super(candidate.threads());
        this.candidate = candidate;
        this.work = work;
        this.result = candidate.threads().afterWork();
        result.whenComplete((returned, failed) -> {
            // Stop the work if the caller has completed the future itself, by cancelling it or by a timeout.
            if (!completed) {
                abandon();
            }
        });
    }

    /** The result of the work, once the candidate has left the election. Cancelling it interrupts the work. */
    public CompletableFuture<T> result() {
        return result;
    }

    /** Interrupts the work, and releases the election when it has returned. From any thread. */
    public void abandon() {
        abandoned = true;
        candidate.abandon(this);
        ended();
    }

    @Override
    protected void began(HeldTerm term) {
        done = false;
        InterruptibleRun begun = new InterruptibleRun(
                candidate.threads(), () -> value = work.run(term.term()), thrown -> returned(term, thrown));
        run = begun;
        if (abandoned) {
            begun.interrupt();
        }
        candidate.execute(begun);
    }

    @Override
    protected void ended() {
        InterruptibleRun running = run;
        if (running != null) {
            running.interrupt();
        }
    }

    @Override
    protected void drainOverdue() {
        ended();
    }

    @Override
    protected void complete() {
        completed = true;
        Throwable why = failure;
        if (why != null) {
            result.completeExceptionally(why);
        } else if (done) {
            result.complete(value);
        } else {
            result.completeExceptionally(
                    new CancellationException("the candidate left the election before its work was done"));
        }
    }

    private void returned(HeldTerm term, @Nullable Throwable thrown) {
        if (thrown instanceof TermEndedException tooShort && tooShort.reason().isEmpty()) {
            term.endIfEndangered();
        }
        candidate.workReturned(term, isOver(term, thrown));
    }

    /**
     * Records the outcome of the work, and returns whether the campaign is over. Returns false, so that the work runs
     * again in the next term, if the term has ended, if too little of it was left for the work, or if the work returned
     * because it was asked to resign.
     */
    private boolean isOver(HeldTerm term, @Nullable Throwable thrown) {
        if (term.isOver() || thrown instanceof TermEndedException) {
            return false;
        }
        if (thrown == null && term.wasAskedToResign()) {
            done = true;
            return false;
        }
        done = thrown == null;
        failure = thrown;
        return true;
    }
}
