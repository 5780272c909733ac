/** The simulation of deployments that change their store or their election, and of stores that go back. */
@NullMarked
package io.mandate.verify.simulation.change;

import org.jspecify.annotations.NullMarked;
