/** A whole group of Raft members in virtual time, on one thread, from one seed. */
@NullMarked
package io.mandate.verify.simulation.raft;

import org.jspecify.annotations.NullMarked;
