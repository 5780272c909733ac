/**
 * What the parts of the library share and its users do not see: the way from a {@link io.mandate.election.Term} to what
 * is behind it.
 */
@NullMarked
package io.mandate.election.internal;

import org.jspecify.annotations.NullMarked;
