/**
 * Polls a store for a web console that runs outside a Mandate node. Only a browser's request starts a poll, so a closed
 * page leaves nothing to clean up.
 *
 * <p>A store with emulated leases is read through {@code RecordReader}, because a {@code LeaseStore} may write even
 * when it is only read: it tests the store, revokes expired leases and creates the table.
 */
@NullMarked
package io.mandate.console.store;

import org.jspecify.annotations.NullMarked;
