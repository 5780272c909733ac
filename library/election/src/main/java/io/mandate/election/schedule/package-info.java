/** Deprecated: {@link io.mandate.election.Election#schedule} starts a schedule. */
@NullMarked
package io.mandate.election.schedule;

import org.jspecify.annotations.NullMarked;
