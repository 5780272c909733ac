/** The simulation of a lock that short-lived processes share. */
@NullMarked
package io.mandate.verify.simulation.lock;

import org.jspecify.annotations.NullMarked;
