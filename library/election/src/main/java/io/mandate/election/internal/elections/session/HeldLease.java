package io.mandate.election.internal.elections.session;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * The local state of one lease that this process holds: its id, its current deadline, and why it ended. Each term
 * refers to the instance that its key was created with, so a later lease can never extend it. Only the event loop
 * writes the state; any thread may read it.
 */
public final class HeldLease {
    private final long id;
    private final long standstillNanos;
    private volatile Deadline deadline;
    private volatile boolean endangered;
    private volatile Moment lastIteration;
    private volatile @Nullable TermEnd end;

    /**
     * Creates the state of a lease that was just granted.
     *
     * @param standstillNanos how long the event loop may be idle before the process counts as paused
     */
    public HeldLease(long id, Deadline deadline, Moment granted, long standstillNanos) {
        this.id = id;
        this.deadline = deadline;
        this.lastIteration = granted;
        this.standstillNanos = standstillNanos;
    }

    public long id() {
        return id;
    }

    public Deadline deadline() {
        return deadline;
    }

    /** The nanoseconds until the deadline; 0 or less when it has passed, or the lease has ended. */
    public long remainingNanos(Moment now) {
        long nanos = deadline.remainingNanos(now);
        return end == null ? nanos : 0;
    }

    public void extend(Deadline later) {
        deadline = later;
        endangered = false;
    }

    /** Ends all terms on this lease at once. They stay ended even if a clock is set back. */
    public void end(TermEnd why) {
        end = why;
    }

    /** Notes that the event loop has run, which shows that the process was not paused. */
    public void loopRan(Moment now) {
        lastIteration = now;
    }

    /**
     * Returns why no time remains on the lease. If the loop has not recorded a reason yet, derives the reason from the
     * clocks.
     */
    public TermEnd whyOver(Moment now) {
        TermEnd known = end;
        if (known != null) {
            return known;
        }
        boolean paused = deadline.passedInSuspension(now) || now.nanosSince(lastIteration) > standstillNanos;
        return paused ? TermEnd.PAUSED : TermEnd.STORE_UNREACHABLE;
    }

    public void endanger() {
        endangered = true;
    }

    /** Whether the lease has not been renewed for two thirds of its TTL. */
    public boolean isEndangered() {
        return endangered;
    }

    @Override
    public String toString() {
        return Long.toHexString(id);
    }
}
