/**
 * For adapters and guards on JDBC: the answers that drivers give in ways of their own.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.spi.jdbc;

import org.jspecify.annotations.NullMarked;
