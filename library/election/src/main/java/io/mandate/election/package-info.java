/**
 * Leader election, locks and scheduled jobs with fencing tokens.
 *
 * <p>Start with {@link io.mandate.election.Election}. Work that only one process at a time may do receives a
 * {@link io.mandate.election.Term}, and passes the term to the {@linkplain io.mandate.election.guard guard} of the
 * resource that it changes. The guard refuses the writes of a leader that has been replaced.
 */
@NullMarked
package io.mandate.election;

import org.jspecify.annotations.NullMarked;
