/**
 * What a store must offer so that elections can be held in it: an adapter implements
 * {@link io.mandate.election.store.LeaseStore}. For a store that does not end leases by itself, see
 * {@code io.mandate.election.store.records}.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.store;

import org.jspecify.annotations.NullMarked;
