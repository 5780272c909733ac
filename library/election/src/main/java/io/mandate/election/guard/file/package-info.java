/**
 * The guard of a file. {@link io.mandate.election.guard.file.FileGuard} is where to begin, and explains the algorithm.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.guard.file;

import org.jspecify.annotations.NullMarked;
