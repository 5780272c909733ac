package io.mandate.spring.boot;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;

/**
 * Published once after each {@link LeadershipGainedEvent}, when the {@link LeaderOnly} beans have stopped. In a
 * hand-over, the next leader begins when the listeners have returned.
 *
 * @param term that of the earlier event
 * @param reason {@link TermEnd#RESIGNED} in a hand-over
 */
public record LeadershipLostEvent(Term term, TermEnd reason) {}
