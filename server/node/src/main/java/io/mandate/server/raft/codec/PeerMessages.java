package io.mandate.server.raft.codec;

import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.NodeReport;
import io.mandate.server.raft.Replica;

/**
 * The type codes of request-response calls between nodes, which are part of the peer protocol. They must not collide
 * with the codes of {@link Replica.LeaderCall}, or with 0 and 31, which the transport handles itself.
 */
public final class PeerMessages {
    /** The writes of a follower's clients, for the leader. */
    public static final int FORWARDED_REQUESTS = 16;

    /** A {@link MemberRequest} for the leader of group 0. */
    public static final int CHANGE_MEMBERS = 17;

    /** The leader of group 0 tells a group's leader which members were decided. */
    public static final int FOLLOW_MEMBERS = 19;

    /** Probes whether a member is alive. The answer may also report the member's slowness. */
    public static final int IS_RUNNING = 20;

    /** Asks for a {@link NodeReport}. */
    public static final int REPORT = 21;

    /** A part of the snapshot that a leader sends to a member. */
    public static final int SNAPSHOT_PART = 30;

    private PeerMessages() {}
}
