/** The session guard: it marks the job's database sessions, so that a successor can wait for them or end them. */
@NullMarked
package io.mandate.election.internal.jdbc.fence.marks;

import org.jspecify.annotations.NullMarked;
