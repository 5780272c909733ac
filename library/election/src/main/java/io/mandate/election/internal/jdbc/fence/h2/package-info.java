/** Marks the sessions of H2, so that a successor can find and end them. */
@NullMarked
package io.mandate.election.internal.jdbc.fence.h2;

import org.jspecify.annotations.NullMarked;
