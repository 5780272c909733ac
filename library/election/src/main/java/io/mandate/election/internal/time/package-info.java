/** The two clocks of a process and its loops. They are passed in, so that tests can use virtual time. */
@NullMarked
package io.mandate.election.internal.time;

import org.jspecify.annotations.NullMarked;
