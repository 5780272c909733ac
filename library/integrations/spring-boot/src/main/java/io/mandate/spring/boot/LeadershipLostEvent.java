package io.mandate.spring.boot;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;

/**
 * The event that is published when this instance stops leading, after its {@link LeaderOnly} beans have stopped. It
 * follows each {@link LeadershipGainedEvent} once. In a hand-over, the next leader starts after the listeners have
 * returned.
 *
 * @param term the term of the matching {@link LeadershipGainedEvent}
 * @param reason why the term ends; {@link TermEnd#RESIGNED} in a hand-over
 * @apiNote For applications.
 */
public record LeadershipLostEvent(Term term, TermEnd reason) {}
