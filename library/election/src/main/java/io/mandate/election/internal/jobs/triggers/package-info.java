/** Jobs that stay with a framework's scheduler: their next slots, and their runs on the framework's threads. */
@NullMarked
package io.mandate.election.internal.jobs.triggers;

import org.jspecify.annotations.NullMarked;
