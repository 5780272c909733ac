/** Reads and steers jobs through the store, as operators do. Start with {@code WholeJobs}. */
@NullMarked
package io.mandate.election.internal.jobs.admin;

import org.jspecify.annotations.NullMarked;
