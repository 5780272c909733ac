/**
 * One candidate of one election, from its entry into the queue until it has left.
 *
 * <p>{@link io.mandate.election.internal.elections.candidacy.Candidacy} decides, and is pure: it takes events with
 * their time, and returns the effects to execute.
 */
@NullMarked
package io.mandate.election.internal.elections.candidacy;

import org.jspecify.annotations.NullMarked;
