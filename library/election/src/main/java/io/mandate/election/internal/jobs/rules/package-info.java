/** Decides from a job's records which run is due, and what follows a failure. Pure: the time is an argument. */
@NullMarked
package io.mandate.election.internal.jobs.rules;

import org.jspecify.annotations.NullMarked;
