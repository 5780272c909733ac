/** The simulated disk behaves like a real one. */
@NullMarked
package io.mandate.verify.simulation.disk;

import org.jspecify.annotations.NullMarked;
