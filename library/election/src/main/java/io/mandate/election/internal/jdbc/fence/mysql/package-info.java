/**
 * Locks a fence on MySQL and MariaDB, checks the transaction's snapshot, and ends the session of a frozen predecessor.
 */
@NullMarked
package io.mandate.election.internal.jdbc.fence.mysql;

import org.jspecify.annotations.NullMarked;
