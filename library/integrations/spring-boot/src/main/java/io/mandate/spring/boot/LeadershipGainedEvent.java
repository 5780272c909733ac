package io.mandate.spring.boot;

import io.mandate.election.Term;

/**
 * The event that is published when this instance has become the leader and its {@link LeaderOnly} beans have started. A
 * hand-over waits until the listeners have returned.
 *
 * @param term the new term, which may already have ended by the time a listener acts
 * @apiNote For applications.
 */
public record LeadershipGainedEvent(Term term) {}
