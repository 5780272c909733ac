/**
 * Replication of the keyspace by Raft: commands in, outcomes out. Drives the cores of {@code io.mandate.raft}, one for
 * each group, on the node's loop.
 */
@NullMarked
package io.mandate.server.raft;

import org.jspecify.annotations.NullMarked;
