/** The way onto the one thread on which everything happens to the groups of a node. */
@NullMarked
package io.mandate.server.raft.loop;

import org.jspecify.annotations.NullMarked;
