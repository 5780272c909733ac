package io.mandate.election.internal.elections.candidate;

import io.mandate.election.internal.elections.origin.Clearance;
import io.mandate.election.spi.retry.LogText;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A campaign that runs no work itself, but completes a future with a handle of the term, as {@code Election.lead} and
 * locks need. The caller ends the term by closing the handle.
 *
 * <p>The caller may stop waiting just as the term begins, and nobody would close the handle. So the future records
 * whether the caller has retrieved it. If not, the term is released when the candidate resigns or is closed, or when
 * the future is cancelled. An atomic state decides the race between retrieving and releasing.
 *
 * @param <H> the handle of the term
 */
public final class HeldCampaign<H> extends Campaign {
    private static final Logger LOG = LoggerFactory.getLogger(HeldCampaign.class);

    private enum Custody {
        /** The term has not begun, or the caller has not retrieved its handle from the future yet. */
        FUTURE,
        /** The caller has the handle and releases it. */
        CALLER,
        WITHDRAWN
    }

    /** The candidate that runs this campaign. It is replaced if a lock follows its move to another store. */
    private volatile Candidate candidate;

    private volatile Clearance.@Nullable Elsewhere elsewhere;
    private final BiConsumer<HeldCampaign<H>, Clearance.Elsewhere> redirect;
    private final Function<Holding, H> handles;
    private final AtomicReference<Custody> custody = new AtomicReference<>(Custody.FUTURE);
    private final Result result = new Result();
    private @Nullable HeldTerm term;
    private volatile boolean hasWaited;
    private volatile @Nullable H handle;
    private volatile @Nullable Holding holding;
    private volatile boolean completed;

    /**
     * Creates a campaign that has not begun yet.
     *
     * @param handles makes the handle of a term
     * @param redirect is called if the lock has moved. It calls {@link ElectionDriver#takeOver} in the lock's other
     *     store, or throws the exception with which the caller's future fails
     */
    HeldCampaign(
            Candidate candidate,
            Function<Holding, H> handles,
            BiConsumer<HeldCampaign<H>, Clearance.Elsewhere> redirect) {
        super(candidate.threads());
        this.candidate = candidate;
        this.handles = handles;
        this.redirect = redirect;
        onGivingUp(() -> {
            withdraw();
            this.candidate.abandon(this);
        });
    }

    /**
     * Calls back, on the caller's thread, if the caller cancels the future or lets it time out before the term has
     * begun.
     */
    public void onGivingUp(Runnable action) {
        result.onCompletion(() -> {
            if (holding == null && !completed) {
                action.run();
            }
        });
    }

    /**
     * Returns the future of the term's handle. Completing the future from outside, as by cancelling it, ends the
     * campaign.
     */
    public CompletableFuture<H> result() {
        return result;
    }

    @Override
    protected void waits() {
        hasWaited = true;
    }

    @Override
    protected void began(HeldTerm held) {
        term = held;
        Holding begun = new Holding(held, hasWaited, this::take, () -> {
            candidate.workReturned(held, true);
            return left().copy();
        });
        candidate.workers().execute(() -> deliver(begun));
    }

    private void deliver(Holding begun) {
        H made = handles.apply(begun);
        handle = made;
        holding = begun;
        if (result.isFollowed()) {
            take();
        }
        if (custody.get() == Custody.WITHDRAWN || !result.complete(made)) {
            begun.release();
        }
    }

    /** Whether the caller has retrieved the term's handle, even if it has released the term since. */
    public boolean isTaken() {
        return custody.get() == Custody.CALLER;
    }

    /** Gives the term to the caller. Returns false if it was withdrawn before. */
    private boolean take() {
        return custody.compareAndSet(Custody.FUTURE, Custody.CALLER) || custody.get() == Custody.CALLER;
    }

    @Override
    protected void withdraw() {
        if (!custody.compareAndSet(Custody.FUTURE, Custody.WITHDRAWN)) {
            return;
        }
        Holding untaken = holding;
        if (untaken != null) {
            result.obtrudeException(withdrawn());
            untaken.release();
        }
    }

    private static CancellationException withdrawn() {
        return new CancellationException("the candidate left the election before the caller took its term");
    }

    @Override
    protected void ended() {
        // Nothing to stop: the application checks the term itself, and closes the handle.
    }

    @Override
    protected void drainOverdue() {
        // There is no thread to interrupt.
    }

    @Override
    protected void closeOverdue() {
        HeldTerm kept = term;
        if (kept != null) {
            LOG.warn(
                    "leadership-not-closed election={} token={} remedy=\"close the leadership before the election,"
                            + " even if its term has ended\"",
                    LogText.word(kept.election()),
                    kept.token());
            candidate.giveUpWork();
        }
    }

    @Override
    protected void lockIs(Clearance.Elsewhere found) {
        elsewhere = found;
    }

    void continueWith(Candidate next) {
        candidate = next;
    }

    @Override
    protected boolean continuesElsewhere() {
        Clearance.Elsewhere found = elsewhere;
        elsewhere = null;
        if (found == null || term != null || custody.get() == Custody.WITHDRAWN) {
            return false;
        }
        try {
            redirect.accept(this, found);
        } catch (RuntimeException refused) {
            completed = true;
            result.completeExceptionally(refused);
            return false;
        }
        // If the caller has given up meanwhile, only the previous candidate was told, so abandon the new one too.
        if (custody.get() == Custody.WITHDRAWN) {
            candidate.abandon(this);
        }
        return true;
    }

    @Override
    protected void complete() {
        completed = true;
        result.completeExceptionally(new CancellationException("the candidate left the election before it led"));
    }

    /** A future that records whether the caller has retrieved the handle. */
    private final class Result extends CompletableFuture<H> {
        private volatile boolean followed;
        private volatile @Nullable Thread following;

        /** Whether the caller has attached a stage that takes the handle as soon as it is there. */
        boolean isFollowed() {
            return followed;
        }

        void onCompletion(Runnable action) {
            unfollowed(() -> whenComplete((delivered, failure) -> action.run()));
        }

        /** Attaches an internal stage, which does not count as retrieving the handle. */
        private synchronized void unfollowed(Runnable addition) {
            following = Thread.currentThread();
            addition.run();
            following = null;
        }

        private void follow() {
            if (following != Thread.currentThread()) {
                followed = true;
                if (holding != null) {
                    take();
                }
            }
        }

        /**
         * Gives the term to the caller if the value is the term's handle. A value with which the caller itself
         * completed the future is returned unchanged.
         */
        private H taken(H delivered) {
            if (delivered != null && delivered == handle && !take()) {
                throw withdrawn();
            }
            return delivered;
        }

        @Override
        public H get() throws InterruptedException, ExecutionException {
            return taken(super.get());
        }

        @Override
        public H get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            return taken(super.get(timeout, unit));
        }

        @Override
        public H join() {
            return taken(super.join());
        }

        @Override
        public H getNow(H ifAbsent) {
            return isDone() ? join() : ifAbsent;
        }

        @Override
        public H resultNow() {
            return taken(super.resultNow());
        }

        /** Cancels the future. If the term has already begun but its handle was not retrieved, releases the term. */
        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            if (!super.cancel(mayInterruptIfRunning)) {
                withdraw();
            }
            return isCancelled();
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            follow();
            return new CompletableFuture<>();
        }

        @Override
        public CompletionStage<H> minimalCompletionStage() {
            follow();
            return super.minimalCompletionStage();
        }

        @Override
        public CompletableFuture<H> orTimeout(long timeout, TimeUnit unit) {
            unfollowed(() -> super.orTimeout(timeout, unit));
            return this;
        }

        @Override
        public CompletableFuture<H> completeOnTimeout(H value, long timeout, TimeUnit unit) {
            unfollowed(() -> super.completeOnTimeout(value, timeout, unit));
            return this;
        }
    }
}
