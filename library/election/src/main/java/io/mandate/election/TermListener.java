package io.mandate.election;

import java.time.Duration;

/**
 * Receives the begin and the end of a candidate's terms, for logs and metrics. Calls come in order, one at a time, and
 * once per term, on a worker thread and under no lock. A slow listener delays only its own later calls. A term may be
 * over when the call comes: before you act, call {@link Term#requireValid}.
 */
public interface TermListener {
    /** A term has begun. */
    default void began(Term term) {}

    /**
     * Renewals are overdue: unless one succeeds, the term ends when the remaining time is over. Called at most once
     * between two successful renewals.
     */
    default void endangered(Term term, Duration remaining) {}

    /** The term is over. */
    default void ended(Term term, TermEnd why) {}
}
