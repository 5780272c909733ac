/** A whole store in virtual time, on one thread, from one seed: all of its nodes but the ports for clients. */
@NullMarked
package io.mandate.verify.simulation.store;

import org.jspecify.annotations.NullMarked;
