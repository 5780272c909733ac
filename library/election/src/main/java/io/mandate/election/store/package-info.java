/**
 * The interface between elections and their stores. An adapter implements {@link io.mandate.election.store.LeaseStore},
 * and {@link io.mandate.election.store.Stores} opens a store by its address. For a store that has no leases of its own,
 * see {@code io.mandate.election.store.records}.
 */
@NullMarked
package io.mandate.election.store;

import org.jspecify.annotations.NullMarked;
