/** Parses cron expressions, and finds their times in a zone. Pure. */
@NullMarked
package io.mandate.election.internal.time.cron;

import org.jspecify.annotations.NullMarked;
