package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.raft.Admission;
import io.mandate.raft.RaftCore;
import io.mandate.server.raft.proposal.ProposalQueue;
import io.mandate.server.raft.proposal.RequestBatch;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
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

    /** The latest term in which this node has proposed the raise of the revision, or found it unnecessary. */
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
     * @param appliedTerm the term of the last applied entry
     */
    boolean advance(RaftCore core, Keyspace keyspace, long appliedTerm) {
        if (givenUp.isEmpty()
                || leaptTerm == core.term()
                || givenUp.stream().noneMatch(core.configuration()::isMember)) {
            return true;
        }
        if (appliedTerm != core.term()) {
            return false; // an entry of an earlier term may still change the revision clock or the alarms
        }
        long nowMicros = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
        long passed = keyspace.revisionClock().at(nowMicros) - 1;
        if (passed >= keyspace.revision()) {
            List<Request> leap = despiteAlarms(new Command.RaiseRevision(passed, nowMicros), keyspace);
            for (RequestBatch batch : queue.unanswered(leap)) {
                if (core.propose(batch) != Admission.ACCEPTED) {
                    return false;
                }
            }
        }
        leaptTerm = core.term();
        return true;
    }

    /**
     * Returns requests that clear the CORRUPT alarms, raise the revision, and set the alarms again, because these
     * alarms would refuse the raise. The raise cannot wait until the operator clears them: a put may follow at once,
     * and the lost member may have been removed by then.
     */
    private static List<Request> despiteAlarms(Command leap, Keyspace keyspace) {
        List<Alarm> refusing = keyspace.alarms().stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.CORRUPT)
                .toList();
        List<Request> requests = new ArrayList<>();
        refusing.forEach(alarm -> requests.add(Request.of(new Command.SetAlarm(alarm, false))));
        requests.add(Request.of(leap));
        refusing.forEach(alarm -> requests.add(Request.of(new Command.SetAlarm(alarm, true))));
        return requests;
    }
}
