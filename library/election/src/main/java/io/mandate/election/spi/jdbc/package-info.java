/**
 * Helpers for JDBC adapters, guards and integrations. Most hide how drivers differ in reporting errors and row counts.
 */
@NullMarked
package io.mandate.election.spi.jdbc;

import org.jspecify.annotations.NullMarked;
