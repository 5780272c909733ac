/**
 * For adapters and guards that repeat a request: what its failure was, how to log it, and how long to pause.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.spi.retry;

import org.jspecify.annotations.NullMarked;
