/**
 * The pure state machine that schedules the jobs of one candidate. Start with {@code JobsMachine}; {@code Leader} shows
 * the steps of one run.
 */
@NullMarked
package io.mandate.election.internal.jobs.machine;

import org.jspecify.annotations.NullMarked;
