/**
 * Deprecated: {@link io.mandate.election.Election#schedule} starts a schedule.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.schedule;

import org.jspecify.annotations.NullMarked;
