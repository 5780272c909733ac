package io.mandate.verify.simulation.store;

import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.verify.simulation.timeline.Timeline;
import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What the machines of a store have in common: time, chance, the network between them, and the checkers. */
final class Environment {
    static final long MILLIS = 1_000_000;

    /**
     * How a store begins.
     *
     * @param generation the number of stores before it, which were lost
     * @param wallMicros the time since 1970 at its start
     * @param restored what its first members are restored from; null if they begin empty
     */
    record Origin(
            int generation,
            int machines,
            long wallMicros,
            @Nullable StoreCopy restored) {
        private static final Instant FIRST_START = Instant.parse("2027-01-01T00:00:00Z");

        static Origin first(int machines) {
            return new Origin(0, machines, TimeUnit.SECONDS.toMicros(FIRST_START.getEpochSecond()), null);
        }

        /** The numbers of keys and leases begin here, so that no client takes those of a lost store for its own. */
        int firstNumber() {
            return generation * 100_000;
        }
    }

    /** Sees each frame of messages that a node takes from another. */
    interface FrameObserver {
        void received(NodeProcess from, NodeProcess to, ByteBuf frame);
    }

    private record Direction(long from, long to) {}

    final Timeline timeline;
    final SplittableRandom random;
    final RaftSettings settings;
    final MemoryBudget memory;
    final Profile profile;
    final Origin origin;

    /** The length of the longest value: in some seeds a snapshot, or an entry, needs several messages. */
    final int valueBytesMax;

    /** What a file of the log must have room for. */
    final int entryBytesMax;

    /** Whether some leases are long enough for a checkpoint. The seed must wait for their end, so few have them. */
    final boolean hasLongLeases;

    /** By member id. */
    private final Map<Long, Machine> machines = new TreeMap<>();

    private List<Machine> machineList = List.of();
    private final Set<Long> replaced = new HashSet<>();
    private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    final List<GroupChecker> checkers;

    /** The value of {@code --give-up-members} for each node that starts. */
    final Set<Long> givenUp = new HashSet<>();

    /** The members whose removal or replacement was asked for. */
    final Set<Long> askedToLeave = new HashSet<>();

    private final Set<Direction> cuts = new HashSet<>();
    private Conditions conditions;
    private boolean faulty = true;
    private final Set<Excuse> excuses = new LinkedHashSet<>();
    private long partNanos;
    private BiConsumer<Machine, Machine> parts = (from, to) -> {};
    private FrameObserver frames = (from, to, frame) -> {};

    /** The machine whose node does something now. */
    private @Nullable Machine active;

    Environment(Timeline timeline, SplittableRandom random, RaftSettings settings, Profile profile, Origin origin) {
        this.timeline = timeline;
        this.random = random;
        this.settings = settings;
        this.profile = profile;
        this.origin = origin;
        boolean plain = profile != Profile.MEMORY && profile != Profile.TRANSFERS;
        this.valueBytesMax = plain && random.nextInt(30) == 0 ? 400_000 : 20;
        this.entryBytesMax = switch (profile) {
            case MEMORY -> 2 * settings.requestBytesMax();
            case TRANSFERS -> 4 * SlowTransfers.VALUE_BYTES;
            default -> 4 * valueBytesMax;
        };
        this.hasLongLeases = plain && random.nextInt(profile == Profile.CRASHES ? 2 : 8) == 0;
        this.memory = profile == Profile.MEMORY
                ? LargeRequests.budget(random, settings.groups())
                : MemoryBudget.ofHeap(1L << 30);
        this.conditions = Conditions.random(random);
        this.checkers = IntStream.range(0, settings.groups())
                .mapToObj(group -> new GroupChecker(
                        timeline,
                        group,
                        profile != Profile.MEMORY || group < settings.groups() - 1,
                        origin.restored() != null))
                .toList();
        Map<Long, String> first = LongStream.rangeClosed(1, origin.machines())
                .boxed()
                .collect(Collectors.toMap(id -> id, Machine::peerUrl));
        LongStream.rangeClosed(1, origin.machines()).forEach(id -> put(new Machine(this, id, first, true)));
        StoreCopy restored = origin.restored();
        if (restored != null) {
            machineList.forEach(restored::restoreOn);
        }
    }

    private void put(Machine machine) {
        machines.put(machine.id(), machine);
        machineList = List.copyOf(machines.values());
    }

    /** The time since 1970, by a correct clock. */
    long wallMicros() {
        return origin.wallMicros() + TimeUnit.NANOSECONDS.toMicros(timeline.nowNanos());
    }

    /** Whether the store may serve: one that was restored must first have raised its revisions. */
    boolean hasRecovered() {
        return origin.restored() == null || checkers.stream().allMatch(GroupChecker::hasRecovered);
    }

    void count(Fault fault) {
        faults.merge(fault, 1L, Long::sum);
    }

    Map<Fault, Long> faults() {
        return faults;
    }

    /** Less than everything is demanded of this seed. The first reason counts. */
    void excuse(Excuse reason) {
        tell("the seed", "is excused by " + reason);
        excuses.add(reason);
    }

    Optional<Excuse> excuse() {
        return excuses.stream().findFirst();
    }

    boolean isExcusedBy(Excuse reason) {
        return excuses.contains(reason);
    }

    long electionTimeoutNanos() {
        return settings.electionTimeoutMillis() * MILLIS;
    }

    Conditions conditions() {
        return conditions;
    }

    List<Machine> machines() {
        return machineList;
    }

    /** The members that were decided last, as far as a running node knows. */
    Optional<Members> latestMembers() {
        return machineList.stream()
                .map(Machine::process)
                .filter(Objects::nonNull)
                .map(process -> process.driver().members().members())
                .max(Comparator.comparingLong(Members::version));
    }

    /** The machines of the {@link #latestMembers}. */
    List<Machine> members() {
        return latestMembers()
                .map(latest -> machineList.stream()
                        .filter(machine -> latest.contains(machine.id()))
                        .toList())
                .orElse(machineList);
    }

    /** The machine whose node leads a group in the latest term, if one holds that it does. */
    Optional<Machine> leaderOf(int group) {
        return machineList.stream()
                .flatMap(machine -> machine.status(group).stream())
                .filter(ReplicaStatus::isLeader)
                .max(Comparator.comparingLong(ReplicaStatus::term))
                .map(leader -> machines.get(leader.memberId()));
    }

    void moveLeader(int group, Machine to) {
        for (Machine machine : machineList) {
            machine.call(group, at -> {
                if (at.replica().status().isLeader()) {
                    at.replica().moveLeader(to.id());
                }
            });
        }
    }

    /** A member's machine; null if it does not exist yet. */
    @Nullable
    Machine machine(long id) {
        return machines.get(id);
    }

    Machine anyMachine() {
        return machines().get(random.nextInt(machines.size()));
    }

    /** Starts a machine that was added to the others. */
    Machine add(long id, Members members) {
        Machine added = new Machine(this, id, members.peerUrls(), false);
        put(added);
        added.start();
        return added;
    }

    /** Another member has taken the place of this one. */
    void replaced(Machine lost) {
        replaced.add(lost.id());
        machines.remove(lost.id());
        machineList = List.copyOf(machines.values());
    }

    boolean wasReplaced(long id) {
        return replaced.contains(id);
    }

    /** Cuts one direction between two machines. */
    void cut(long from, long to) {
        if (from != to && cuts.add(new Direction(from, to))) {
            count(Fault.NETWORK_CUTS);
        }
    }

    /** @param oneWay whether the machine still hears the others */
    void cutOff(Machine machine, boolean oneWay) {
        for (Machine other : machineList) {
            cut(machine.id(), other.id());
            if (!oneWay) {
                cut(other.id(), machine.id());
            }
        }
    }

    void observeFrames(FrameObserver observer) {
        frames = observer;
    }

    FrameObserver frames() {
        return frames;
    }

    boolean isCut(long from, long to) {
        return !cuts.isEmpty() && cuts.contains(new Direction(from, to));
    }

    void healNetwork() {
        cuts.clear();
    }

    /** From now on everything is quick, and nothing is lost or crashes. Faulty disks stay as they are. */
    void heal() {
        timeline.tell(() -> "the network heals, and the crashes end");
        faulty = false;
        healNetwork();
        conditions = Conditions.FAIR;
        machines().forEach(Machine::heal);
    }

    boolean isFaulty() {
        return faulty;
    }

    /**
     * From now on each part of a snapshot takes so long. It stands for the many parts of a large snapshot, between
     * which other messages pass.
     *
     * @param observer is told the sender and the receiver of each part
     */
    void slowDownTransfers(long nanos, BiConsumer<Machine, Machine> observer) {
        partNanos = nanos;
        parts = observer;
    }

    /** Returns how much longer than a message this part of a snapshot takes. */
    long sendPart(Machine from, Machine to) {
        if (partNanos > 0) {
            count(Fault.SLOW_SNAPSHOT_PARTS);
            parts.accept(from, to);
        }
        return partNanos;
    }

    /** Runs {@code arrival} after the way from one machine to another, or {@code lost} if that is cut by then. */
    void deliver(long from, long to, long sendingNanos, Runnable arrival, Runnable lost) {
        timeline.in(
                sendingNanos + random.nextLong(conditions.delayNanosMax()),
                () -> (isCut(from, to) ? lost : arrival).run());
    }

    /** As {@link #deliver}, but a message can also be lost silently, or arrive twice. */
    void deliverUnreliably(long from, long to, long sendingNanos, Runnable arrival) {
        if (random.nextDouble() >= conditions.lost()) {
            deliver(from, to, sendingNanos, arrival, () -> {});
        }
        if (random.nextDouble() < conditions.repeated()) {
            deliver(from, to, sendingNanos, arrival, () -> {});
        }
    }

    /** Runs something on a machine. */
    void runOn(Machine machine, Runnable action) {
        Machine before = active;
        active = machine;
        try {
            action.run();
        } finally {
            active = before;
        }
    }

    /** A node has logged a line. */
    void logged(String line) {
        Machine logging = active;
        tell(logging == null ? "a client" : logging, line);
    }

    /** Tells the transcript what happens to a machine or a group. */
    void tell(Object subject, String what) {
        timeline.tell(() -> line(subject, what));
    }

    static String line(Object subject, String what) {
        return String.format("%-8s  %s", subject, what);
    }
}
