/** What scheduled jobs cost with Mandate, db-scheduler and ShedLock. */
@NullMarked
package io.mandate.bench.jobs;

import org.jspecify.annotations.NullMarked;
