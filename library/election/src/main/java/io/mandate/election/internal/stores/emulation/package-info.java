/** The test kit's access to the internals of {@link io.mandate.election.store.records.EmulatedLeases}. */
@NullMarked
package io.mandate.election.internal.stores.emulation;

import org.jspecify.annotations.NullMarked;
