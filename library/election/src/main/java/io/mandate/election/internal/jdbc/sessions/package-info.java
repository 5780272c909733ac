/**
 * The hidden side of the session guard: which threads work under it, the proxy around their connections, and what is
 * done to a database session while it is borrowed. The package {@code fence.marks} has the protocol of the fence.
 */
@NullMarked
package io.mandate.election.internal.jdbc.sessions;

import org.jspecify.annotations.NullMarked;
