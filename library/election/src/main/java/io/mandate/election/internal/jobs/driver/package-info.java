/** Runs the jobs of a candidate in its terms, watches them while it follows, and keeps their records. */
@NullMarked
package io.mandate.election.internal.jobs.driver;

import org.jspecify.annotations.NullMarked;
