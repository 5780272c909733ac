/** Deletes the fences of keyed locks when no holder can need them any more. */
@NullMarked
package io.mandate.election.internal.jdbc.fence.expiry;

import org.jspecify.annotations.NullMarked;
