/**
 * Helpers for asynchronous code in adapters and guards: describing a failure, logging it, and computing the backoff of
 * a retry.
 */
@NullMarked
package io.mandate.election.spi.retry;

import org.jspecify.annotations.NullMarked;
