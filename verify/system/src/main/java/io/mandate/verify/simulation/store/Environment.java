package io.mandate.verify.simulation.store;

import io.mandate.server.raft.RaftSettings;
import io.mandate.verify.simulation.timeline.Timeline;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** What the machines of a store have in common: time, chance, the network between them, and the witnesses. */
final class Environment {
    private record Direction(long from, long to) {}

    final Timeline timeline;
    final SplittableRandom random;
    final RaftSettings settings;

    /** The length of the longest value: in some seeds a snapshot, or an entry, needs several messages. */
    final int valueBytesMax;

    /** By member id. */
    private final Map<Long, Machine> machines = new TreeMap<>();

    final List<GroupWitness> witnesses;
    private final Set<Direction> cuts = new HashSet<>();
    private Conditions conditions;
    private boolean faulty = true;

    /** The machine whose node does something now. */
    private @Nullable Machine active;

    Environment(Timeline timeline, SplittableRandom random, int machineCount, RaftSettings settings) {
        this.timeline = timeline;
        this.random = random;
        this.settings = settings;
        this.valueBytesMax = random.nextInt(30) == 0 ? 400_000 : 20;
        this.conditions = Conditions.random(random);
        this.witnesses = IntStream.range(0, settings.groups())
                .mapToObj(group -> new GroupWitness(timeline, group))
                .toList();
        Set<Long> first = LongStream.rangeClosed(1, machineCount).boxed().collect(Collectors.toSet());
        first.forEach(id -> machines.put(id, new Machine(this, id, first, true)));
    }

    Conditions conditions() {
        return conditions;
    }

    List<Machine> machines() {
        return List.copyOf(machines.values());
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
    void add(long id, Set<Long> members) {
        Machine added = new Machine(this, id, members, false);
        machines.put(id, added);
        added.start();
    }

    /** Cuts one direction between two machines. */
    void cut(long from, long to) {
        cuts.add(new Direction(from, to));
    }

    boolean isCut(long from, long to) {
        return !cuts.isEmpty() && cuts.contains(new Direction(from, to));
    }

    void healNetwork() {
        cuts.clear();
    }

    /** From now on everything is quick, and nothing is lost or crashes. */
    void heal() {
        timeline.tell(() -> "everything heals");
        faulty = false;
        healNetwork();
        conditions = Conditions.FAIR;
        machines().forEach(Machine::heal);
    }

    boolean isFaulty() {
        return faulty;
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
        action.run();
        active = before;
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
