/** Computes when work runs by the clock. Pure: the time is an argument. */
@NullMarked
package io.mandate.election.internal.schedule;

import org.jspecify.annotations.NullMarked;
