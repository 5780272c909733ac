package io.mandate.election.internal.elections.candidate;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermFutures;
import io.mandate.election.internal.TermLineage;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.internal.threads.InterruptibleRun;
import io.mandate.election.internal.threads.UserCodeExecutor;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.jdbc.TaskSubmission;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of a {@link Term} that this process has won in an election. It is valid at most until the deadline
 * of its lease. Every validity check reads the clocks itself, because the event loop that ends the term may be delayed.
 */
public final class HeldTerm implements TermState {
    final HandedTasks tasks = new HandedTasks();

    private final String election;
    private final String candidate;
    private final long token;
    private final TermOrigin origin;
    private final HeldLease lease;
    private final Scheduler clocks;
    private final UserCodeExecutor workers;
    private final TermReports reports;
    private final Refusals refusals;
    private final TermLineage lineage;
    private final Consumer<HeldTerm> refusedHere;
    private final Consumer<TermEnd> overHere;
    private final AtomicReference<@Nullable TermEnd> end = new AtomicReference<>();
    private final TermFutures shown = new TermFutures(this);
    private final Term term;
    private volatile @Nullable Refusal refusal;
    private volatile boolean ofLock;
    private volatile boolean isAsked;

    /**
     * Creates a term that has just begun.
     *
     * @param refusedHere called when a guard has refused a write
     * @param overHere called when a check of the clocks, or a guard, ended the term before the loop did
     */
    HeldTerm(
            ElectionOptions options,
            long token,
            TermOrigin origin,
            HeldLease lease,
            Scheduler clocks,
            UserCodeExecutor workers,
            TermReports reports,
            Refusals refusals,
            TermLineage lineage,
            Consumer<HeldTerm> refusedHere,
            Consumer<TermEnd> overHere) {
        this.reports = reports;
        this.election = options.name();
        this.candidate = options.candidate();
        this.token = token;
        this.origin = origin;
        this.refusals = refusals;
        this.lineage = lineage;
        this.lease = lease;
        this.clocks = clocks;
        this.workers = workers;
        this.refusedHere = refusedHere;
        this.overHere = overHere;
        this.term = TermAccess.of(this);
    }

    /** This term as users see it. */
    public Term term() {
        return term;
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
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, remainingNanos()));
    }

    @Override
    public Instant deadline() {
        return Instant.ofEpochSecond(0, lease.deadline().onWallNanos());
    }

    @Override
    public void requireValid(Duration margin) {
        if (margin.isNegative()) {
            throw new IllegalArgumentException("a margin of " + margin + " is negative: pass the next step's duration");
        }
        long remainingNanos = remainingNanos();
        TermEnd why = end.get();
        if (why != null) {
            throw new TermEndedException(this + " is over: " + why, why);
        }
        if (Duration.ofNanos(remainingNanos).compareTo(margin) < 0) {
            throw new TermEndedException(
                    this + " ends in " + remainingNanos / 1_000_000 + " ms unless it is renewed, sooner than the "
                            + margin + " asked for",
                    null);
        }
        InterruptibleRun.workGoesOn();
    }

    /** Returns the time left in the term. An ended term stays ended, even if a clock is set back. */
    private long remainingNanos() {
        Moment now = clocks.now();
        long nanos = lease.remainingNanos(now);
        if (nanos <= 0) {
            // End the term on this thread. The loop may not have done so yet, because it is about to, or because the
            // process was paused.
            endHere(lease.whyOver(now));
        }
        // Read the end last, because this thread may have been paused since it read the clocks.
        return end.get() == null ? nanos : 0;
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
    public TermOrigin origin() {
        return origin;
    }

    @Override
    public TermLineage lineage() {
        return lineage;
    }

    @Override
    public boolean hasTasks() {
        return tasks.anyWithin(ChronoUnit.ERAS.getDuration());
    }

    @Override
    public boolean isOfLock() {
        return ofLock;
    }

    void markAsLock() {
        ofLock = true;
    }

    /** A lock's release does not wait for tasks, because they may be waiting for the lock. */
    @Override
    public <T extends @Nullable Object> Callable<T> awaited(Callable<T> task, TaskSubmission submission) {
        return ofLock ? task : tasks.add(task, submission);
    }

    @Override
    public void admitted(String resource) {
        refusals.admitted(resource);
    }

    @Override
    public void tookFromOtherStore(String resource) {
        refusals.tookFromOtherStore(resource);
    }

    /**
     * Whether a guard's refusal is unlikely to come from an ordinary successor: an earlier term was refused too, or the
     * term belongs to a lock that is still held. A lock has no earlier term to judge by, but should have no successor
     * while it is held.
     */
    @Override
    public boolean isRefusalSuspect() {
        return refusals.followsRefusedTerm(token())
                || (isOfLock() && !remaining().isZero());
    }

    @Override
    public void refused(Refusal why) {
        refusal = why;
        refusals.refused(why);
        refusedHere.accept(this);
    }

    /** The last refusal of a write of this term by a guard. */
    public Optional<Refusal> refusal() {
        return Optional.ofNullable(refusal);
    }

    @Override
    public void superseded() {
        reports.writeRefused();
        endHere(TermEnd.SUPERSEDED);
    }

    /**
     * Ends the term as {@code STORE_UNREACHABLE} if a renewal is overdue. Called when the work has stopped because too
     * little of the term remains.
     */
    void endIfEndangered() {
        if (lease.isEndangered()) {
            endHere(TermEnd.STORE_UNREACHABLE);
        }
    }

    /** Ends the term on the calling thread, and notifies the loop. Does nothing if the term has already ended. */
    public void endHere(TermEnd why) {
        if (endOnce(why)) {
            overHere.accept(why);
        }
    }

    /**
     * Ends the term, unless it is over.
     *
     * @return the reason for the term's end; the first reason given counts
     */
    TermEnd end(TermEnd why) {
        endOnce(why);
        TermEnd first = end.get();
        return first == null ? why : first;
    }

    private boolean endOnce(TermEnd why) {
        boolean first = end.compareAndSet(null, why);
        if (first) {
            shown.showEnd(why, clocks, workers);
        }
        return first;
    }

    void askToResign() {
        isAsked = true;
        shown.showRequest(clocks, workers);
    }

    /**
     * Fails the request to resign, unless there was one. The loop calls this after it has interrupted the work of the
     * ended term, because the interruption would otherwise hit the clean-up of work that waited for the request.
     */
    void failRequest(TermEnd why) {
        if (!isAsked) {
            shown.showLoss(why, clocks, workers);
        }
    }

    boolean wasAskedToResign() {
        return shown.wasRequested();
    }

    /** Whether the term has ended, or its deadline has passed according to the clocks. */
    public boolean isOver() {
        return remainingNanos() <= 0;
    }

    @Override
    public String toString() {
        return "term " + token + " of " + candidate + " in election " + election;
    }
}
