/**
 * The guard for a local file. Start with {@link io.mandate.election.guard.file.FileGuard}, which also explains the
 * algorithm.
 */
@NullMarked
package io.mandate.election.guard.file;

import org.jspecify.annotations.NullMarked;
