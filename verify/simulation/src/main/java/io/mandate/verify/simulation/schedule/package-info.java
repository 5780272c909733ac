/** The simulation of scheduled jobs. */
@NullMarked
package io.mandate.verify.simulation.schedule;

import org.jspecify.annotations.NullMarked;
