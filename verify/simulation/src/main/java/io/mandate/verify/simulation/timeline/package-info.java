/** Virtual time, and what a run ends with if an invariant does not hold. */
@NullMarked
package io.mandate.verify.simulation.timeline;

import org.jspecify.annotations.NullMarked;
