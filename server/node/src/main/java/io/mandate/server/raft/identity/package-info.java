/**
 * Checks that a data directory belongs to this node and its cluster, and lets a node with an empty or damaged one join.
 */
@NullMarked
package io.mandate.server.raft.identity;

import org.jspecify.annotations.NullMarked;
