package io.mandate.server.raft.host;

import io.mandate.raft.Ready;
import io.mandate.server.raft.group.RaftGroup;

/**
 * One {@link Ready} of a Raft core, which says what to persist, send and apply, together with the group that it belongs
 * to.
 */
record Step(RaftGroup group, Ready ready) {}
