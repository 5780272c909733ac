/**
 * The deterministic state machine of the store. {@link io.mandate.keyspace.Keyspace} is its API.
 *
 * <p>Pure: no I/O, threads, clocks, randomness or loggers. The caller gets the events and the lease changes of each
 * command, notifies watchers and expires leases.
 */
@NullMarked
package io.mandate.keyspace;

import org.jspecify.annotations.NullMarked;
