/** Proves that an earlier process of this host has ended, so that its successor need not wait for its lease. */
@NullMarked
package io.mandate.election.internal.elections.process;

import org.jspecify.annotations.NullMarked;
