/** The simulation of a recovery on a store with a finite capacity. */
@NullMarked
package io.mandate.verify.simulation.load;

import org.jspecify.annotations.NullMarked;
