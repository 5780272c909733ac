/** Tests a job with a pause and a crash at each of its steps. Start with {@link io.mandate.testkit.job.JobCheck}. */
@NullMarked
package io.mandate.testkit.job;

import org.jspecify.annotations.NullMarked;
