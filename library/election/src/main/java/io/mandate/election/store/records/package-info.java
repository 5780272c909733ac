/**
 * Makes a {@link io.mandate.election.store.LeaseStore} of a database without leases: an adapter implements
 * {@link io.mandate.election.store.records.CasStore}, and {@link io.mandate.election.store.records.EmulatedLeases} does
 * the rest.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.store.records;

import org.jspecify.annotations.NullMarked;
