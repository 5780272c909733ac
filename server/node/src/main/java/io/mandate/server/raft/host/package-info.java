/**
 * The top of replication: what opens, runs and closes all groups of a node. {@code RaftHost} owns the threads, the disk
 * and the connections, and {@code RaftDriver} takes the turns of the loop.
 */
@NullMarked
package io.mandate.server.raft.host;

import org.jspecify.annotations.NullMarked;
