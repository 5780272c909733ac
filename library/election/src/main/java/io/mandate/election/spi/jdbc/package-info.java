/**
 * Helpers for JDBC adapters, guards and integrations. Most hide how drivers differ in reporting errors and row counts.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.spi.jdbc;

import org.jspecify.annotations.NullMarked;
