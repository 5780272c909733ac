package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.raft.Admission;
import io.mandate.raft.RaftCore;
import io.mandate.server.raft.proposal.ProposalQueue;
import io.mandate.server.raft.transport.PeerNetwork;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Set;

/**
 * Keeps fencing tokens from repeating after {@code --give-up-members}. The lost member may have handed out revisions
 * that no other member has. So until it is removed from the group, each new leader first raises the revision to the one
 * that {@code RevisionClock} derives from the time, as a restore does. Runs on the node's loop.
 */
final class RevisionLeap {
    private final Set<Long> givenUp;
    private final InstantSource clock;
    private final ProposalQueue queue;

    /** The latest term in which this node has appended the leap. */
    private long leaptTerm;

    RevisionLeap(Set<Long> givenUp, InstantSource clock, ProposalQueue queue) {
        this.givenUp = Set.copyOf(givenUp);
        this.clock = clock;
        this.queue = queue;
    }

    /**
     * Proposes the raise of the revision if it is still due in this term. Returns whether other entries may be
     * proposed.
     *
     * @param appliedTerm that of the last applied entry
     */
    boolean advance(RaftCore core, Keyspace keyspace, long appliedTerm, PeerNetwork network) {
        if (givenUp.isEmpty()
                || leaptTerm == core.term()
                || givenUp.stream().noneMatch(core.configuration()::isMember)) {
            return true;
        }
        if (appliedTerm != core.term()) {
            return false; // an earlier entry may give the clock a lead
        }
        if (!keyspace.alarms().isEmpty()) {
            return true; // it would refuse the leap, and refuses new keys too
        }
        long nowMicros = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
        long passed = keyspace.revisionClock().at(nowMicros) - 1;
        if (passed >= keyspace.revision()) {
            Request leap = Request.of(new Command.RaiseRevision(passed, nowMicros));
            if (core.propose(queue.unanswered(leap, network.commonVersion())) != Admission.ACCEPTED) {
                return false;
            }
        }
        leaptTerm = core.term();
        return true;
    }
}
