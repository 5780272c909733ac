/**
 * The top layer of replication, which opens, runs and closes all groups of a node. {@code RaftHost} owns the threads,
 * the disk and the connections, and {@code RaftDriver} runs the groups on the event loop.
 */
@NullMarked
package io.mandate.server.raft.host;

import org.jspecify.annotations.NullMarked;
