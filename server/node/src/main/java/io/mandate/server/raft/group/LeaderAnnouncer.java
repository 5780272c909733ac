package io.mandate.server.raft.group;

import static io.mandate.server.raft.ReplicaStatus.NO_LEADER;

import io.mandate.raft.RaftCore;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.leader.KnownLeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces a change of a group's leader. It updates {@link KnownLeader} for other threads, logs the change, and tells
 * the state machine's listeners when this node gains or loses leadership. Runs on the node's loop.
 */
final class LeaderAnnouncer {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderAnnouncer.class);

    /** Stands for no term. Nobody ever leads in term 0, because the first election is for term 1. */
    private static final long NO_TERM = 0;

    private final int group;
    private final long self;
    private final KnownLeader leader;
    private final KeyspaceMachine machine;

    /** The term for which the listeners were told that this node leads; {@link #NO_TERM} if it does not lead. */
    private long announcedTerm = NO_TERM;

    LeaderAnnouncer(GroupContext context, KnownLeader leader, KeyspaceMachine machine) {
        this.group = context.group();
        this.self = context.self();
        this.leader = leader;
        this.machine = machine;
    }

    /** Reads the core's term and leader, and announces any change. */
    void follow(RaftCore core) {
        if (announcedTerm != NO_TERM && (core.leader() != self || core.term() != announcedTerm)) {
            LOG.info("not-leading group={} term={}", group, announcedTerm);
            announcedTerm = NO_TERM;
            machine.publish();
            machine.listeners().forEach(StateMachineListener::leadershipLost);
        }
        if (leader.update(core.term(), core.leader())) {
            LOG.info(
                    "leader group={} member={} term={}",
                    group,
                    core.leader() == NO_LEADER ? "none" : Long.toHexString(core.leader()),
                    core.term());
        }
    }

    /**
     * Called when the first entry of a term has been applied, and with it everything that was committed before. If this
     * node leads in that term, tells the listeners that it has gained leadership.
     */
    void termStarted(RaftCore core, long term) {
        if (leader.isSelf() && term == core.term()) {
            LOG.info("leading group={} term={}", group, term);
            announcedTerm = term;
            machine.publish();
            machine.listeners().forEach(listener -> listener.leadershipGained(term));
        }
    }
}
