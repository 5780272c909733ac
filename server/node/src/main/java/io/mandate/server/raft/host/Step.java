package io.mandate.server.raft.host;

import io.mandate.raft.Ready;
import io.mandate.server.raft.group.RaftGroup;

/** What one group's core wants in a step of a turn. */
record Step(RaftGroup group, Ready ready) {}
