/**
 * Polls a store for a console that is not within a node. Only a request of the page starts a poll, so a closed page
 * leaves nothing to clean up.
 *
 * <p>A store without leases is read through {@code RecordReader}, because reads through a {@code LeaseStore} would test
 * the store, end dead leases and create the table.
 */
@NullMarked
package io.mandate.console.store;

import org.jspecify.annotations.NullMarked;
