/**
 * The hidden side of the session guard: the protocol of its fence ({@code SessionFence}), the proxy around a job's
 * connections, and what is done to a database session while it is borrowed.
 */
@NullMarked
package io.mandate.election.internal.jdbc.sessions;

import org.jspecify.annotations.NullMarked;
