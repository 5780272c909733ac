/** Shares a connection pool between the runs of exactly-once jobs and the rest of the application. */
@NullMarked
package io.mandate.election.internal.jdbc.turns;

import org.jspecify.annotations.NullMarked;
