/**
 * The command line of the simulations. Each simulation has a package below this one, and runs the product's code on one
 * thread, with all events and faults drawn from one seed.
 */
@NullMarked
package io.mandate.verify.simulation;

import org.jspecify.annotations.NullMarked;
