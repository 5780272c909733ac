/**
 * Leases for databases that have none of their own. An adapter implements
 * {@link io.mandate.election.store.records.CasStore}, and {@link io.mandate.election.store.records.EmulatedLeases}
 * turns it into a {@link io.mandate.election.store.LeaseStore}.
 */
@NullMarked
package io.mandate.election.store.records;

import org.jspecify.annotations.NullMarked;
