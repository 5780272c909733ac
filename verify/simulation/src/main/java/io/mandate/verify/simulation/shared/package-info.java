/** What all simulations of the library share: the trace, the violations, and pauses in the middle of a task. */
@NullMarked
package io.mandate.verify.simulation.shared;

import org.jspecify.annotations.NullMarked;
