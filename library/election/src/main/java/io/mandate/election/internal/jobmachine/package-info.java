/**
 * The jobs of one candidate as a pure machine. {@code JobsMachine} is where to begin, and {@code Leader} has a slot.
 */
@NullMarked
package io.mandate.election.internal.jobmachine;

import org.jspecify.annotations.NullMarked;
