/** The leases of a simulated store: its own, emulated ones, and those that are bound to a connection. */
@NullMarked
package io.mandate.verify.simulation.lease;

import org.jspecify.annotations.NullMarked;
