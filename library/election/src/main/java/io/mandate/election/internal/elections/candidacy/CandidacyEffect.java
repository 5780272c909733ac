package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.internal.time.Moment;

/**
 * An action that the {@link Candidacy} state machine asks its driver to perform, such as sending a request to the store
 * or beginning a term. Effects must be executed in order.
 */
public sealed interface CandidacyEffect {
    /** The attempt number for removals of stray keys, whose answers are not awaited. */
    long STRAY_ATTEMPT = 0;

    /**
     * Create this key on this lease. If the key exists, an earlier try has created it, which also counts as success.
     */
    record Enter(long attempt, String key, long leaseId) implements CandidacyEffect {}

    /** List the election's keys. */
    record Poll(long attempt, Purpose purpose) implements CandidacyEffect {
        /** What depends on the answer. */
        public enum Purpose {
            /** The answer decides whether a waiting candidate leads now. */
            WAIT,
            /**
             * The answer decides whether a candidate that does not wait leads. There is no second poll, so the driver
             * must first make sure that the first key does not belong to a dead leader.
             */
            TRY,
            /** The answer only confirms that nothing has changed, so other requests may be sent first. */
            CHECK
        }
    }

    /** Delete this key if it still has this creation version. */
    record Remove(long attempt, String key, long creation) implements CandidacyEffect {}

    /** Drop the last request if it has not been sent yet, and then report {@link CandidacyEvent.Withdrawn}. */
    record Withdraw() implements CandidacyEffect {}

    /** Watch this key or prefix, and end the previous watch. Notifications are only hints. */
    record Watch(String key) implements CandidacyEffect {}

    /** Watch nothing. */
    record Unwatch() implements CandidacyEffect {}

    /** The candidate leads, for as long as the lease of its key lasts: run its work. */
    record BeginTerm(long token, HeldLease lease) implements CandidacyEffect {}

    /** The work is asked to finish: it still leads. */
    record AskToFinish(long token) implements CandidacyEffect {}

    /**
     * Tell the leader whether another candidate waits to take over once the leader's jobs are idle: true when such a
     * wait begins, and false when it ends.
     */
    record Outranked(boolean outranked) implements CandidacyEffect {}

    /** The candidate does not lead any more: interrupt its work if it still runs. */
    record EndTerm(long token, TermEnd why) implements CandidacyEffect {}

    /** The candidate has left the election: its key is deleted, or its lease has ended. */
    record Left() implements CandidacyEffect {}

    /** Send {@link CandidacyEvent.Tick} at this moment. This replaces the wake-up that was requested before. */
    record WakeAt(Moment when) implements CandidacyEffect {}
}
