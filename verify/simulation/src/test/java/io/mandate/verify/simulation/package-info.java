/** Tests of the simulations: the invariants hold for many seeds, and each planted fault violates one. */
@NullMarked
package io.mandate.verify.simulation;

import org.jspecify.annotations.NullMarked;
