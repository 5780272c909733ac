/**
 * Guards for jobs that write to a database.
 *
 * <p>{@link io.mandate.election.job.SessionGuard} makes a job session-guarded: it keeps a replaced leader from
 * committing. With {@link io.mandate.election.job.JdbcJob}, a job's writes commit once for each slot. The guides are
 * {@code docs/library/session-guarded-jobs.md} and {@code docs/library/exactly-once-jobs.md}.
 */
@NullMarked
package io.mandate.election.job;

import org.jspecify.annotations.NullMarked;
