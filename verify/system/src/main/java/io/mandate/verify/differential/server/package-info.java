/** Performs steps on one of the two servers, and records what its watchers receive. */
@NullMarked
package io.mandate.verify.differential.server;

import org.jspecify.annotations.NullMarked;
