/** The records of a job in the store, and their text formats. Pure. */
@NullMarked
package io.mandate.election.internal.jobs.stored;

import org.jspecify.annotations.NullMarked;
