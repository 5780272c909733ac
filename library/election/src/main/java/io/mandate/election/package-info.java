/**
 * Leader election with fencing tokens. The leader knows when its term ends.
 *
 * <p>Begin with {@link io.mandate.election.Election}. Work that one process at a time must do gets a
 * {@link io.mandate.election.Term}, and passes it to the {@linkplain io.mandate.election.guard guard} of the resource
 * that it changes.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election;

import org.jspecify.annotations.NullMarked;
