package io.mandate.verify.simulation.raft;

import io.mandate.raft.Configuration;
import io.mandate.raft.RaftCore;
import io.mandate.raft.RaftOptions;
import io.mandate.verify.simulation.timeline.Timeline;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A group of members under faults: a network that loses, repeats, delays and cuts; crashes, pauses, slow disks; members
 * that are added and removed. Then everything heals, and the group must make progress.
 *
 * <p>In the seeds that end with 0 or 9 some messages are very late, and in those that end with 4 or 9 there are
 * {@link DiskFaults}.
 */
public final class RaftSimulation {
    private static final long MILLIS = 1_000_000;
    private static final long FAULTY_NANOS = 6_000 * MILLIS;
    private static final long HEALED_NANOS = 4_000 * MILLIS;
    private static final Network.Weather FAIR = new Network.Weather(0, 0, MILLIS);
    private static final SimulatedMember.Conduct QUICK = new SimulatedMember.Conduct(MILLIS / 10, MILLIS, 200, 50);

    /** What happened in a seed. */
    public record Result(
            @Nullable String violation, long changes, long terms, long messages, Map<String, Long> faults) {}

    private final Timeline timeline;
    private final SplittableRandom random;
    private final RaftChecker checker;
    private final Network network;
    private final List<SimulatedMember> members = new ArrayList<>();
    private final long changeNanosMax;
    private final long disturbNanosMax;
    private final @Nullable DiskFaults diskFaults;
    private final int votersMin;
    private long changes;
    private boolean healed;

    public RaftSimulation(long seed) {
        this(seed, Timeline.SILENT);
    }

    /** @param transcript gets a line for each thing that happens */
    public RaftSimulation(long seed, Consumer<String> transcript) {
        timeline = new Timeline(transcript);
        checker = new RaftChecker(timeline);
        random = new SplittableRandom(seed);
        network = new Network(
                timeline,
                random.split(),
                new Network.Weather(
                        random.nextInt(3) == 0 ? random.nextDouble(0.2) : 0,
                        random.nextInt(3) == 0 ? random.nextDouble(0.2) : 0,
                        1 + random.nextLong(random.nextBoolean() ? 2 * MILLIS : 50 * MILLIS)));
        changeNanosMax = MILLIS + random.nextLong(40 * MILLIS);
        disturbNanosMax = random.nextInt(3) == 0 ? 60 * MILLIS : 400 * MILLIS;
        int voters = random.nextInt(3, 6);
        Configuration initial =
                Configuration.ofVoters(LongStream.rangeClosed(1, voters).toArray());
        RaftOptions options = new RaftOptions(
                300 * MILLIS,
                50 * MILLIS,
                random.nextInt(3),
                random.nextBoolean() ? 100 : 2_000,
                20_000,
                5_000,
                1_000_000);
        for (long id = 1; id <= voters + 2; id++) {
            SimulatedMember member = new SimulatedMember(
                    id,
                    id <= voters ? initial : Configuration.EMPTY,
                    options,
                    timeline,
                    network,
                    checker,
                    random.split(),
                    conduct());
            members.add(member);
            network.add(member);
        }
        if (random.nextInt(4) == 0) {
            members.forEach(member -> member.whenElected(this::disturbNewLeader));
        }
        int digit = Math.floorMod(seed, 10);
        if (digit == 2 || digit == 7) {
            members.forEach(member -> member.backgroundTakes(1_500 * MILLIS)); // outlasts elections
        }
        if (digit == 0 || digit == 9) {
            network.carryRollbackChecks();
            network.veryLate(random.nextDouble(0.1));
        }
        if (digit == 4 || digit == 9) {
            network.carryRollbackChecks();
            members.forEach(SimulatedMember::useTailMarker);
            votersMin = voters == 5 ? 5 : 3;
            diskFaults = new DiskFaults(timeline, random.split(), network, members, votersMin / 2, this::restart);
        } else {
            votersMin = 2;
            diskFaults = null;
        }
    }

    private SimulatedMember.Conduct conduct() {
        return new SimulatedMember.Conduct(
                1 + random.nextLong(random.nextBoolean() ? MILLIS : 20 * MILLIS),
                1 + random.nextLong(random.nextBoolean() ? MILLIS : 60 * MILLIS),
                10 + random.nextLong(200),
                random.nextLong(50));
    }

    /** Runs the seed. */
    public Result run() {
        String violation = null;
        try {
            members.forEach(SimulatedMember::start);
            change();
            read();
            disturb();
            if (diskFaults != null) {
                diskFaults.start();
            }
            timeline.runUntil(FAULTY_NANOS);
            heal();
            timeline.runUntil(FAULTY_NANOS + HEALED_NANOS);
            requireProgress();
            requireRepair();
            compareLogs();
        } catch (Violation found) {
            violation = "at " + timeline.nowNanos() / MILLIS + " ms: " + found.getMessage();
        } catch (AssertionError detected) {
            violation = "at " + timeline.nowNanos() / MILLIS + " ms: Assertion: " + detected.getMessage();
        }
        return new Result(
                violation, checker.acknowledgedIndex(), checker.terms(), network.messages(), timeline.faults());
    }

    private SimulatedMember anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    private void change() {
        anyMember().propose(new SimulatedMember.Change(++changes));
        timeline.in(random.nextLong(changeNanosMax), this::change);
    }

    private void read() {
        anyMember().read();
        timeline.in(random.nextLong(2 * changeNanosMax), this::read);
    }

    private void disturb() {
        if (healed) {
            return;
        }
        SimulatedMember member = anyMember();
        switch (random.nextInt(10)) {
            case 0, 1 -> restart(member);
            case 9 -> members.forEach(this::restart); // the power fails
            case 2 -> member.pause(random.nextLong(1_000 * MILLIS));
            case 3 -> cutOff(member);
            case 4 -> network.cut(member.id(), anyMember().id());
            case 5 -> network.healAll();
            case 6 -> members.forEach(each -> each.ifLeading(core -> core.transferLeadership(member.id())));
            default -> members.forEach(each -> each.ifLeading(core -> changeMembers(core, member.id())));
        }
        timeline.in(random.nextLong(disturbNanosMax), this::disturb);
    }

    /**
     * Asks a leader for other members, and splits the network, before it has committed anything. Faults at random times
     * rarely hit several leaders in a row at that moment, as the thesis' figure 3.7 and the bug of 2015 in its §4.1
     * need.
     */
    private void disturbNewLeader(RaftCore leader) {
        if (healed) {
            return;
        }
        changeMembers(leader, anyMember().id());
        Set<Long> side = members.stream()
                .map(SimulatedMember::id)
                .filter(id -> id == leader.leader() || random.nextInt(3) == 0)
                .collect(Collectors.toSet());
        network.split(side);
    }

    private void restart(SimulatedMember member) {
        if (member.isRunning()) {
            member.crash();
            timeline.in(random.nextLong(random.nextBoolean() ? 5 * MILLIS : 600 * MILLIS), () -> {
                if (!member.isRunning()) {
                    member.start();
                }
            });
        }
    }

    private void cutOff(SimulatedMember member) {
        boolean oneWay = random.nextBoolean();
        for (SimulatedMember other : members) {
            network.cut(member.id(), other.id());
            if (!oneWay) {
                network.cut(other.id(), member.id());
            }
        }
    }

    /** Adds a member as a learner, promotes a learner, or removes a voter. */
    private void changeMembers(RaftCore core, long member) {
        Configuration now = core.status().configuration();
        List<Long> voters = new ArrayList<>(now.voters());
        List<Long> learners = new ArrayList<>(now.learners());
        if (learners.remove(member)) {
            voters.add(member);
        } else if (!voters.remove(member)) {
            learners.add(member);
        }
        if (random.nextInt(3) == 0 && voters.size() > 2) {
            voters.removeFirst(); // the second change at once, which is refused
        }
        if (voters.size() >= votersMin) {
            core.changeMembers(new Configuration(voters, learners));
        }
    }

    private void heal() {
        healed = true;
        network.healAll();
        network.weather(FAIR);
        network.veryLate(0);
        if (diskFaults != null) {
            diskFaults.stop();
        }
        for (SimulatedMember member : members) {
            member.conduct(QUICK);
            member.backgroundTakes(MILLIS);
            member.pause(0);
            if (!member.isRunning()) {
                member.start();
            }
        }
        healedIndex = checker.acknowledgedIndex();
    }

    private long healedIndex;

    private void requireProgress() {
        if (checker.acknowledgedIndex() <= healedIndex) {
            throw new Violation("Progress", "nothing was committed after everything had healed: " + members);
        }
    }

    private void requireRepair() {
        members.stream()
                .filter(SimulatedMember::leads)
                .flatMap(leader -> leader.knownMembers().stream())
                .map(network::member)
                .filter(member -> !member.isWhole())
                .findFirst()
                .ifPresent(member -> {
                    throw new Violation("Repair", "after everything has healed, this is still in doubt: " + member);
                });
    }

    private void compareLogs() {
        for (SimulatedMember one : members) {
            for (SimulatedMember other : members) {
                checker.compare(one.disk(), other.disk());
            }
        }
    }
}
