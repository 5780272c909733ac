package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.store.Entry;
import java.util.List;

/**
 * An input of the {@link Candidacy} state machine: a call of the application, an answer of the store, a change of the
 * lease, or a timer.
 */
public sealed interface CandidacyEvent {
    /**
     * The candidate begins to campaign.
     *
     * @param waits false to leave instead of waiting behind other candidates
     * @param endless whether the candidate campaigns again after each term; see {@link Precedence}
     * @param weight how much work the candidate has (see {@link Ranking}); 0 unless the campaign is endless
     */
    record Campaign(boolean waits, boolean endless, int weight) implements CandidacyEvent {}

    /**
     * The candidate makes ({@code asks} is true) or withdraws a hand-over request, for overdue work that the leader
     * does not run.
     */
    record RequestHandOver(boolean asks) implements CandidacyEvent {}

    /** The candidate stops campaigning: when its work has returned, or at once if none runs. */
    record Resign() implements CandidacyEvent {}

    /** This process has a lease. */
    record LeaseBegan(HeldLease lease) implements CandidacyEvent {}

    /** The lease has ended, and every key on it counts as deleted. */
    record LeaseEnded(TermEnd why) implements CandidacyEvent {}

    /**
     * The key is in the store.
     *
     * @param attempt the attempt number of the {@link CandidacyEffect.Enter} that this answers
     * @param creation the version at which the key was created
     */
    record Entered(long attempt, long creation) implements CandidacyEvent {}

    /**
     * A poll has listed the keys that begin with the election's name and a slash.
     *
     * @param attempt the attempt number of the {@link CandidacyEffect.Poll} that this answers
     * @param candidates in the order of creation; the candidacy ignores keys that belong to no candidate
     */
    record Polled(long attempt, List<Entry> candidates) implements CandidacyEvent {
        public Polled {
            candidates = List.copyOf(candidates);
        }
    }

    /**
     * The key is not in the store any more.
     *
     * @param attempt the attempt number of the {@link CandidacyEffect.Remove} that this answers
     */
    record Removed(long attempt) implements CandidacyEvent {}

    /**
     * A request failed; whether it took effect is unknown.
     *
     * @param attempt the attempt number of the {@link CandidacyEffect.Enter}, {@link CandidacyEffect.Poll} or
     *     {@link CandidacyEffect.Remove}
     */
    record Failed(long attempt) implements CandidacyEvent {}

    /** A {@link CandidacyEffect.Withdraw} has succeeded: the request was dropped before it was sent to the store. */
    record Withdrawn() implements CandidacyEvent {}

    /** The watched key may have changed. */
    record Changed() implements CandidacyEvent {}

    /**
     * The term ended before this state machine ended it: a guard has seen a larger token, or the work has read a clock
     * past the deadline.
     */
    record TermOver(long token, TermEnd why) implements CandidacyEvent {}

    /**
     * A term would be of no use now, because guards refuse this candidate or the election has moved away. The candidate
     * leaves the queue if it waits there, and does not enter again before the pause has passed.
     */
    record HoldOff(long pauseNanos) implements CandidacyEvent {}

    /** The drain timeout has passed, so the next candidate no longer waits for the work to return. */
    record DrainOverdue() implements CandidacyEvent {}

    /**
     * The work of the last term returned.
     *
     * @param done true if the campaign is over; false if the work must run again in another term
     */
    record WorkReturned(boolean done) implements CandidacyEvent {}

    /**
     * A timer has fired. The driver sends this event at the moment of the last {@link CandidacyEffect.WakeAt}; at any
     * other moment it does no harm.
     */
    record Tick() implements CandidacyEvent {}
}
