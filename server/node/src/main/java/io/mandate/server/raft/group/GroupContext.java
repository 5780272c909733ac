package io.mandate.server.raft.group;

import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.concurrent.Executor;

/**
 * The dependencies that every component of a Raft group gets: the group's number, and the services that all groups of
 * the node share. Thread-safe.
 *
 * @param background reads and writes snapshots and old entries, one task at a time
 */
public record GroupContext(
        int group,
        ReplicaOptions options,
        PeerNetwork network,
        LoopTasks loop,
        Executor background,
        MemoryBudget memory) {

    /** The member id of this node. */
    long self() {
        return options.memberId();
    }

    RaftSettings settings() {
        return options.settings();
    }
}
