/**
 * Access to the internals of {@link io.mandate.election.ElectionRuntime} and of schedules, for other packages of the
 * library and for the test kit.
 */
@NullMarked
package io.mandate.election.internal.elections.runtime;

import org.jspecify.annotations.NullMarked;
