/** The stored records of scheduled jobs, and the rules for which run is due. Pure: the time is an argument. */
@NullMarked
package io.mandate.election.internal.schedule;

import org.jspecify.annotations.NullMarked;
