/**
 * Helpers for asynchronous code in adapters and guards: describing a failure, logging it, computing the backoff of a
 * retry, and sharing a future.
 */
@NullMarked
package io.mandate.election.spi.retry;

import org.jspecify.annotations.NullMarked;
