/**
 * Replication of the keyspace by Raft: commands in, outcomes out. This package has what the rest of the server uses,
 * above all {@link io.mandate.server.raft.Replica}. Its subpackages drive the cores of {@code io.mandate.raft}, one for
 * each group, on the node's loop.
 *
 * <p>Each package uses only those that follow it here: {@code host}, {@code placement}, {@code membership},
 * {@code group}, {@code leader}, {@code identity}, {@code snapshot}, {@code codec}, {@code proposal}, {@code loop},
 * this one, and {@code transport}. To follow a write, begin with {@code RaftGroup} and the iteration of
 * {@code RaftDriver}.
 */
@NullMarked
package io.mandate.server.raft;

import org.jspecify.annotations.NullMarked;
