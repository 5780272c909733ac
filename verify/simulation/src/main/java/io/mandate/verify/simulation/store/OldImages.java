package io.mandate.verify.simulation.store;

import io.mandate.raft.Message;
import io.mandate.raft.Position;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.codec.MessageCodec;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.verify.simulation.disk.DiskDamage;
import io.mandate.verify.simulation.timeline.Violation;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes images of disks, and puts them back at any moment. Such a disk is whole, so only other members can tell.
 * {@link Amnesia} knows whether they had the chance.
 */
final class OldImages {
    private record Acknowledgement(Machine member, NodeProcess leader, int group, long term) {}

    private final Environment environment;
    private final Amnesia amnesia;

    /** The latest image of each machine. */
    private final Map<Machine, DiskDamage.Image> images = new HashMap<>();

    /** The highest indexes that machines with an image have acknowledged. */
    private final Map<Acknowledgement, Long> acknowledged = new LinkedHashMap<>();

    /** What the volumes had when one was rolled back last. */
    private final Map<Machine, List<Volume>> volumes = new LinkedHashMap<>();

    private Consumer<Machine> checking = machine -> {};

    OldImages(Environment environment) {
        this.environment = environment;
        this.amnesia = new Amnesia(environment, machine -> environment.timeline.in(0, () -> checking.accept(machine)));
        environment.observeFrames(this::received);
    }

    /** A fault does the most harm to a machine that has just given proof of an image, and has not filled the gap. */
    void afterProof(Consumer<Machine> fault) {
        checking = fault;
    }

    /** Takes an image of a disk that is whole. */
    void take(Machine machine) {
        if (machine.isInitialized() && !machine.isRetired()) {
            environment.tell(machine, "has an image of its disk taken");
            images.put(machine, machine.damage().image());
        }
    }

    /** The machines that have an image. */
    List<Machine> machines() {
        return environment.machines().stream()
                .filter(machine -> images.containsKey(machine) && !machine.isRetired())
                .toList();
    }

    void discardAll() {
        images.clear();
    }

    /** Kills the node of one of the {@link #machines}, and puts its image back. */
    void rollBack(Machine machine) {
        machine.kill();
        List<Volume> had = machine.isDamaged() ? mostOfAll() : Volume.of(environment, machine);
        environment.tell(machine, "goes back to the image of its disk");
        environment.count(Fault.OLD_IMAGES);
        machine.damage().goBackTo(Objects.requireNonNull(images.remove(machine)));
        amnesia.begin(machine, had, proofsAgainst(machine));
    }

    /** Nobody can read what a damaged disk has had. */
    private List<Volume> mostOfAll() {
        return environment.checkers.stream()
                .map(checker -> new Volume(
                        checker.highestTerm(), new Position(checker.highestIndex(), checker.highestTerm()), 0))
                .toList();
    }

    private List<Amnesia.Proof> proofsAgainst(Machine machine) {
        List<Amnesia.Proof> proofs = new ArrayList<>();
        acknowledged.forEach((to, index) -> {
            ReplicaStatus status = to.leader().group(to.group()).replica().status();
            if (to.member() == machine && status.isLeader() && status.term() == to.term()) {
                proofs.add(new Amnesia.Proof(to.leader(), to.group(), Math.min(index, status.committedIndex())));
            }
        });
        return proofs;
    }

    /** Has the checkers forget what no volume has any more, after several have been rolled back. All must be whole. */
    void forgetWhatIsGone() {
        volumes.clear();
        withVolumes().forEach(machine -> volumes.put(machine, Volume.of(environment, machine)));
        for (int group = 0; group < environment.checkers.size(); group++) {
            Volume most = new Volume(0, Position.ZERO, 0);
            for (List<Volume> volume : volumes.values()) {
                most = most.max(volume.get(group));
            }
            if (environment.checkers.get(group).forgetAfter(most.term(), most.committedIndex())) {
                environment.tell("group " + group, "has no copy of the entries after " + most.committedIndex());
                environment.excuse(Excuse.NO_COPY);
            }
        }
    }

    private void received(NodeProcess from, NodeProcess to, ByteBuf frame) {
        Machine sender = from.machine();
        boolean imaged = images.containsKey(sender);
        boolean forgetful = amnesia.concerns(sender) || amnesia.concerns(to.machine());
        while ((imaged || forgetful) && frame.isReadable()) {
            int group = frame.readUnsignedShort();
            Message message = MessageCodec.read(sender.id(), to.machine().id(), frame);
            if (imaged && message instanceof Message.AppendResponse response) {
                acknowledged.merge(
                        new Acknowledgement(sender, to, group, response.term()), response.matchIndex(), Math::max);
            }
            if (forgetful) {
                amnesia.received(from, to, group, message);
            }
        }
    }

    /** Why an image has caused this although the nodes have done their best; empty if that is not so. */
    Optional<Excuse> excuse(Violation found) {
        if (amnesia.excuses(found)) {
            return Optional.of(Excuse.NO_PROOF);
        }
        return IntStream.range(0, volumes.isEmpty() ? 0 : environment.checkers.size())
                .filter(group -> String.valueOf(found.getMessage()).contains(": group " + group + ": "))
                .filter(group -> didOnlyLearnersKnow(group, found.invariant()))
                .mapToObj(group -> Excuse.LEARNERS_COPY)
                .findFirst();
    }

    /** Whether no voter had the entry that the new leader lacks, or the term that it has won a second time. */
    private boolean didOnlyLearnersKnow(int group, String invariant) {
        NodeProcess leader = environment.leaderOf(group).map(Machine::process).orElse(null);
        if (leader == null) {
            return false;
        }
        RaftReplica replica = leader.group(group).replica();
        long index = Volume.of(environment, leader.machine()).get(group).committedIndex();
        List<Machine> knowing = withVolumes()
                .filter(machine -> switch (invariant) {
                    case "Leader Completeness" ->
                        Volume.of(environment, machine).get(group).committedIndex() > index;
                    // If the same member wins the term again, only its entries show it.
                    case "Election Safety", "State Machine Safety" ->
                        volumes.containsKey(machine)
                                && volumes.get(machine).get(group).term()
                                        >= replica.status().term();
                    default -> false;
                })
                .toList();
        return !knowing.isEmpty()
                && knowing.stream()
                        .noneMatch(machine -> replica.appliedConfiguration().isVoter(machine.id()));
    }

    private Stream<Machine> withVolumes() {
        return environment.machines().stream().filter(machine -> machine.isInitialized() && !machine.isRetired());
    }
}
