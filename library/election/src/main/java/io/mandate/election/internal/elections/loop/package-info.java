/** Runs one loop for each store and TTL, which holds the lease of its candidates, and the threads of a runtime. */
@NullMarked
package io.mandate.election.internal.elections.loop;

import org.jspecify.annotations.NullMarked;
