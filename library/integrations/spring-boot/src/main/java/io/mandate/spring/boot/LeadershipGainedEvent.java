package io.mandate.spring.boot;

import io.mandate.election.Term;

/**
 * Published when this instance has begun to lead and its {@link LeaderOnly} beans have started. A hand-over waits for
 * listeners.
 *
 * @param term it may be over by the time a listener acts
 */
public record LeadershipGainedEvent(Term term) {}
