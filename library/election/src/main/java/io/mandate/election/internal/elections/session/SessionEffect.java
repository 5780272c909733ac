package io.mandate.election.internal.elections.session;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.time.Moment;

/**
 * An action that the lease state machine {@link Session} asks its driver to perform: a request to the store, a
 * notification of the lease's users, or setting a timer. Effects must be executed in order.
 */
public sealed interface SessionEffect {
    /** Request a lease from the store. */
    record Grant(long attempt, long ttlMillis) implements SessionEffect {}

    /** Request a renewal of the lease. */
    record Renew(long attempt, long leaseId) implements SessionEffect {}

    /** Give the lease back to the store; the answer is ignored. */
    record Revoke(long leaseId) implements SessionEffect {}

    /** Notify the holder that it has a lease. */
    record Began(long leaseId, Deadline deadline) implements SessionEffect {}

    /** Notify the holder that its lease lasts longer. */
    record Extended(long leaseId, Deadline deadline) implements SessionEffect {}

    /**
     * Warn that renewals are overdue: the lease ends after the remaining time unless one succeeds. This effect is
     * emitted at most once between two successful renewals.
     */
    record Endangered(long leaseId, long remainingNanos) implements SessionEffect {}

    /** Notify the holder that its lease has ended. */
    record Ended(long leaseId, TermEnd why) implements SessionEffect {}

    /** Send {@link SessionEvent.Tick} at this moment. This replaces the wake-up that was requested before. */
    record WakeAt(Moment when) implements SessionEffect {}
}
