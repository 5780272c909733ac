/** Whose data directory this is, and how a node with an empty one takes its place in a cluster. */
@NullMarked
package io.mandate.server.raft.identity;

import org.jspecify.annotations.NullMarked;
