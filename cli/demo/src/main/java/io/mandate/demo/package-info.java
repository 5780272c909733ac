/**
 * The scenes of {@code mandate demo}: a cluster and candidates as processes, and a leader that is stopped in the middle
 * of a write. Not an API.
 */
@NullMarked
package io.mandate.demo;

import org.jspecify.annotations.NullMarked;
