/**
 * Does by reflection what JDBC cannot ask of a connection pool: to tell its size, to drop a connection, and to log in
 * beside the pool.
 */
@NullMarked
package io.mandate.election.internal.jdbc.pools;

import org.jspecify.annotations.NullMarked;
