/**
 * Guarded jobs, whose writes to a database commit once for each slot. They are made of a schedule and a database guard.
 *
 * <p>Start with {@link io.mandate.election.job.JdbcJob}. The guide is {@code docs/library/guarded-jobs.md}.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.job;

import org.jspecify.annotations.NullMarked;
