/** Stores around stores: checks of an adapter's answers, and batches of the requests of one run of a loop. */
@NullMarked
package io.mandate.election.internal.store;

import org.jspecify.annotations.NullMarked;
