/** One billing run through a kill and a freeze, in Mandate, JobRunr and DBOS. */
@NullMarked
package io.mandate.bench.billing;

import org.jspecify.annotations.NullMarked;
