/** The simulation of elections. */
@NullMarked
package io.mandate.verify.simulation.election;

import org.jspecify.annotations.NullMarked;
