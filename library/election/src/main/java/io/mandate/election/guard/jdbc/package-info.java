/**
 * Guards for relational databases. The writing statement itself compares the fencing token, so no isolation level can
 * hide the token of a later leader.
 *
 * <p>Start with {@link io.mandate.election.guard.jdbc.JdbcGuard}. The guide is {@code docs/library/guards/jdbc.md}.
 */
@NullMarked
package io.mandate.election.guard.jdbc;

import org.jspecify.annotations.NullMarked;
