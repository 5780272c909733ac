package io.mandate.verify.simulation.raft;

import io.mandate.raft.Message.RollbackCheck;
import io.mandate.raft.Message.TimeoutNow;
import io.mandate.verify.simulation.timeline.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Disks of a minority that lose what they had made durable. A disk loses its last writes, of which the log's tail
 * marker tells, or it is rolled back to an older image, of which only others can tell. The latter happens only if some
 * member has sent a proof, which then arrives first: without one, no protocol could notice.
 */
final class DiskFaults {
    private static final long MILLIS = 1_000_000;

    private final Timeline timeline;
    private final RandomGenerator random;
    private final Network network;
    private final List<SimulatedMember> members;
    private final int damagedMax;
    private final Consumer<SimulatedMember> restart;
    private final List<SimulatedMember> damaged = new ArrayList<>();
    private boolean stopped;

    /**
     * Creates the faults.
     *
     * @param damagedMax a minority of each configuration of the seed
     * @param restart crashes a member that runs, and starts it later
     */
    DiskFaults(
            Timeline timeline,
            RandomGenerator random,
            Network network,
            List<SimulatedMember> members,
            int damagedMax,
            Consumer<SimulatedMember> restart) {
        this.timeline = timeline;
        this.random = random;
        this.network = network;
        this.members = members;
        this.damagedMax = damagedMax;
        this.restart = restart;
    }

    void start() {
        if (!stopped) {
            SimulatedMember member = members.get(random.nextInt(members.size()));
            MemberDisk.Content image = member.disk().image();
            boolean marked = random.nextBoolean();
            timeline.in(random.nextLong((marked ? 100 : 1_000) * MILLIS), () -> damage(member, image, marked));
            timeline.in(random.nextLong(200 * MILLIS), this::start);
        }
    }

    void stop() {
        stopped = true;
    }

    private void damage(SimulatedMember member, MemberDisk.Content image, boolean marked) {
        if (marked) {
            if (member.disk().canLoseTailTo(image) && crash(member)) {
                member.loseTail(image);
                timeline.count("lost tails");
                crashLeadersSometimes();
            }
            return;
        }
        List<RollbackCheck> proofs = network.latestRollbackChecksOf(member.id()).stream()
                .filter(image::contradicts)
                .toList();
        if (proofs.isEmpty()) {
            return;
        }
        RollbackCheck proof = proofs.get(random.nextInt(proofs.size()));
        if (random.nextInt(4) == 0) {
            forgetVote(member, image, proof);
        } else if (crash(member)) {
            member.rollBack(image, proof);
            timeline.count("old images");
            crashLeadersSometimes();
        }
    }

    /** Crashes a member whose disk is to be damaged, unless that would be more than a minority. */
    private boolean crash(SimulatedMember member) {
        damaged.removeIf(SimulatedMember::isWhole);
        if (stopped || !member.isRunning() || (!damaged.contains(member) && damaged.size() >= damagedMax)) {
            return false;
        }
        restart.accept(member);
        damaged.remove(member);
        return damaged.add(member);
    }

    /** Only a leader may have what is lost. */
    private void crashLeadersSometimes() {
        if (random.nextBoolean()) {
            members.stream().filter(SimulatedMember::leads).forEach(restart);
        }
    }

    /**
     * The member votes in an election of which the leader does not hear, forgets that, and meets only that leader.
     * Faults at random times rarely do all this before the leader gives up.
     */
    private void forgetVote(SimulatedMember member, MemberDisk.Content image, RollbackCheck proof) {
        SimulatedMember leader =
                members.stream().filter(SimulatedMember::leads).findFirst().orElse(member);
        SimulatedMember candidate = members.get(random.nextInt(members.size()));
        if (stopped || leader == member || leader == candidate) {
            return;
        }
        network.split(Set.of(leader.id()));
        candidate.receive(new TimeoutNow(
                leader.id(), candidate.id(), leader.disk().hardState().term()));
        timeline.in(random.nextLong(100 * MILLIS), () -> {
            if (crash(member)) {
                member.rollBack(image, proof);
                timeline.count("old images");
                network.split(Set.of(leader.id(), member.id()));
            }
        });
    }
}
