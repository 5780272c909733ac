package io.mandate.election;

import java.time.Duration;

/**
 * A listener that is notified when the terms of a candidate begin and end, for logs and metrics.
 *
 * <p>Calls come in order and one at a time, on a worker thread that holds no lock. The beginning and the end of a term
 * are each reported once. A slow listener delays only its own later calls. A term may already have ended when a call
 * arrives, so call {@link Term#requireValid} before you act as the leader.
 *
 * @apiNote For applications.
 */
public interface TermListener {
    /** Called when a term has begun. */
    default void began(Term term) {}

    /**
     * Called when the renewal of the lease is overdue. Unless a renewal succeeds, the term ends after the remaining
     * time. This method is called at most once between two successful renewals.
     */
    default void endangered(Term term, Duration remaining) {}

    /** Called when a term has ended, with the reason. */
    default void ended(Term term, TermEnd why) {}
}
