package io.mandate.election;

import java.time.Duration;

/**
 * Receives what happens in all elections, locks and partitions of a runtime, for metrics. Add it by
 * {@link ElectionRuntime#addMonitor}. Calls come in order and one at a time, on a worker thread. They must return soon:
 * while 100,000 wait, further ones are dropped, and that is logged.
 */
public interface ElectionMonitor {
    /** What a term is a term of. */
    enum Kind {
        ELECTION,
        LOCK,
        PARTITION
    }

    /**
     * What a call is about.
     *
     * @param name that of the election or the lock; for a partition, that of its workload
     */
    record Subject(Kind kind, String name) {}

    /** A candidate has begun to campaign. */
    default void campaigns(Subject subject) {}

    /** A term has begun. */
    default void termBegan(Subject subject, Term term) {}

    /** A term is over. */
    default void termEnded(Subject subject, Term term, TermEnd why, Duration lasted) {}

    /**
     * The store has confirmed that a leader which resigned has left, so the next candidate may lead.
     *
     * @param took since the leader was asked to finish; if it was not, since its work returned
     */
    default void handedOver(Subject subject, Duration took) {}

    /** A guarded resource has refused a write, because a later term has begun. */
    default void writeRefused(Subject subject) {}

    /** The store has renewed a lease, or has not. Renewals that a store may leave out are not reported. */
    default void renewalAnswered(boolean renewed, Duration took) {}
}
