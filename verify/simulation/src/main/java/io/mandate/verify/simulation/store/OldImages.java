package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.raft.Message;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.codec.MessageCodec;
import io.mandate.server.raft.transport.PeerVersions;
import io.mandate.verify.simulation.disk.DiskDamage;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A follower comes back from an older image of its disk. Such a disk is whole, so the only proof is what the follower
 * has acknowledged to a leader since. Other faults therefore wait until the node has been reminded of that, and then
 * the leader is often lost at once. If a term ends before, or the node takes part in an election, nobody can know: the
 * seed has left the fault model.
 */
final class OldImages {
    private static final long WATCH_NANOS = 2 * MILLIS;

    /** In this time, the slowest disk has stored that it has gone back. */
    private static final long DURABLE_NANOS_MAX = 500 * MILLIS;

    /** @param lastIndexes by group, an index that the log in the image does not go beyond */
    private record Image(Machine machine, DiskDamage.Image files, List<Long> lastIndexes) {
        boolean isRefutedBy(int group, Message message) {
            return message instanceof Message.Reminder reminder
                    && reminder.to() == machine.id()
                    && reminder.member() == machine.id()
                    && reminder.acknowledged().index() > lastIndexes.get(group);
        }

        /** Whether the node is asked for its vote, or gets one: perhaps in a term that it has won before. */
        boolean isDrawnIntoElectionBy(Message message) {
            boolean asked = message instanceof Message.VoteRequest request
                    && request.purpose() != Message.VoteRequest.Purpose.PRE_VOTE;
            boolean chosen = message instanceof Message.VoteResponse vote && vote.granted() && !vote.preVote();
            return message.to() == machine.id() && (asked || chosen);
        }
    }

    /** This process leads a group in this term, and has had an acknowledgement of an entry that the image lacks. */
    private record Proof(NodeProcess leader, int group, long term) {}

    private final Environment environment;
    private final Minority minority;
    private @Nullable Image image;
    private @Nullable Proof proof;

    /** The image to which a disk has gone back, until its node has been told of more than that has. */
    private @Nullable Image unrefuted;

    OldImages(Environment environment, Minority minority) {
        this.environment = environment;
        this.minority = minority;
        environment.observeFrames(this::received);
    }

    /** Takes an image of any disk that is whole, unless there is one already. */
    void take() {
        Machine machine = environment.anyMachine();
        if (image == null && machine.isInitialized() && !minority.contains(machine)) {
            environment.tell(machine, "has an image of its disk taken");
            image = new Image(
                    machine,
                    machine.damage().image(),
                    environment.witnesses.stream()
                            .map(GroupWitness::highestIndex)
                            .toList());
        }
    }

    private void received(Machine from, NodeProcess to, ByteBuf frame) {
        Image taken = image;
        Image current = unrefuted;
        boolean fromImaged = taken != null && taken.machine() == from;
        while ((fromImaged || (current != null && current.machine() == to.machine())) && frame.isReadable()) {
            int group = frame.readUnsignedShort();
            Message message = MessageCodec.read(from.id(), to.machine().id(), frame, PeerVersions.SUPPORTED);
            if (taken != null
                    && fromImaged
                    && message instanceof Message.AppendResponse response
                    && response.matchIndex() > taken.lastIndexes().get(group)) {
                proof = new Proof(to, group, response.term());
            } else if (current != null && current.isRefutedBy(group, message) && unrefuted != null) {
                unrefuted = null;
                environment.tell(to.machine(), "has been reminded of what it had");
                environment.timeline.in(0, () -> perhapsLose(from));
            } else if (current != null && unrefuted != null && current.isDrawnIntoElectionBy(message)) {
                unrefuted = null;
                leaveFaultModel();
            }
        }
    }

    /** The node that has sent the proof is lost before it can fill the gap. */
    private void perhapsLose(Machine reminding) {
        if (environment.isFaulty() && environment.random.nextInt(4) > 0) {
            reminding.losePower();
            environment.healNetwork();
        }
    }

    /** The count marks the moment. The exception comes later, because a node would take it for its own. */
    private void leaveFaultModel() {
        environment.count(Fault.OLD_IMAGES_WITHOUT_PROOF);
        environment.timeline.in(0, () -> {
            throw new OutsideFaultModel();
        });
    }

    /** Does nothing unless there is an image, and a healthy leader with proof. */
    void goBack() {
        Image taken = image;
        Proof known = proof;
        if (taken == null || known == null || !minority.admits(taken.machine()) || !holds(known)) {
            return;
        }
        image = null;
        proof = null;
        unrefuted = taken;
        Machine machine = taken.machine();
        environment.tell(machine, "goes back to the image of its disk");
        environment.count(Fault.OLD_IMAGES);
        minority.add(machine);
        machine.setDamaged(true);
        machine.kill();
        machine.damage().goBackTo(taken.files());
        environment.spare(true);
        environment.join(machine.id(), known.leader().machine().id());
        machine.heal();
        awaitProof(machine, known, terms());
    }

    private boolean holds(Proof known) {
        Machine leader = known.leader().machine();
        return known.leader().isRunning()
                && !minority.contains(leader)
                && environment.witnesses.get(known.group()).highestTerm() == known.term()
                && leader.status(known.group()).filter(ReplicaStatus::isLeader).isPresent();
    }

    /** The number of elections that were won, in all groups. */
    private long terms() {
        return environment.witnesses.stream().mapToLong(GroupWitness::terms).sum();
    }

    private void awaitProof(Machine machine, Proof known, long termsBefore) {
        if (terms() > termsBefore || (unrefuted != null && !holds(known))) {
            leaveFaultModel();
            return;
        }
        if (unrefuted != null && !machine.refusesToStart() && !machine.isRetired()) {
            environment.timeline.in(WATCH_NANOS, () -> awaitProof(machine, known, termsBefore));
            return;
        }
        unrefuted = null;
        environment.timeline.in(DURABLE_NANOS_MAX, () -> environment.spare(false));
    }

    /** Ends a seed of which nothing more can be demanded. */
    static final class OutsideFaultModel extends RuntimeException {
        private static final long serialVersionUID = 1;

        OutsideFaultModel() {
            super("the proof of an old image comes too late", null, false, false);
        }
    }
}
