package io.mandate.election.internal.session;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * One lease of a process, from its grant to its end. A key is requested on this object and a term begins with the
 * object of its key, so no term can count on the deadline of another lease. The loop writes it; every thread may read
 * it.
 */
public final class HeldLease {
    private final long id;
    private final long standstillNanos;
    private volatile Deadline deadline;
    private volatile boolean endangered;
    private volatile Moment lastTurn;
    private volatile @Nullable TermEnd end;

    /** @param standstillNanos if the loop has not run for so long, the process was paused */
    public HeldLease(long id, Deadline deadline, Moment granted, long standstillNanos) {
        this.id = id;
        this.deadline = deadline;
        this.lastTurn = granted;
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

    /** Ends all terms on this lease in one step, and for good: also if a clock is set back. */
    public void end(TermEnd why) {
        end = why;
    }

    /** The session has handled an event. */
    public void turned(Moment now) {
        lastTurn = now;
    }

    /** The reason why no time remains, also for a thread that notices it before the loop. */
    public TermEnd whyOver(Moment now) {
        TermEnd known = end;
        if (known != null) {
            return known;
        }
        boolean paused = deadline.passedInSuspension(now) || now.nanosSince(lastTurn) > standstillNanos;
        return paused ? TermEnd.PAUSED : TermEnd.STORE_UNREACHABLE;
    }

    public void endanger() {
        endangered = true;
    }

    /** Whether it has not been renewed for two thirds of its TTL. */
    public boolean isEndangered() {
        return endangered;
    }

    @Override
    public String toString() {
        return Long.toHexString(id);
    }
}
