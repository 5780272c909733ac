/** Elections in a store: their names, the keys of their candidates, and the order of these. */
@NullMarked
package io.mandate.election.internal.elections.queue;

import org.jspecify.annotations.NullMarked;
