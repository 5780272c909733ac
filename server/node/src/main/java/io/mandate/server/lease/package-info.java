/** Lease expiry and renewal. Only the leader keeps the deadlines, so renewing a busy lease writes no log entry. */
@NullMarked
package io.mandate.server.lease;

import org.jspecify.annotations.NullMarked;
