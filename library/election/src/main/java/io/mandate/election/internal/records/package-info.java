/** What is behind {@link io.mandate.election.store.records.EmulatedLeases}, for the test kit. */
@NullMarked
package io.mandate.election.internal.records;

import org.jspecify.annotations.NullMarked;
