/** Locks a fence on PostgreSQL, and ends the session of a frozen predecessor. */
@NullMarked
package io.mandate.election.internal.jdbc.fence.postgres;

import org.jspecify.annotations.NullMarked;
