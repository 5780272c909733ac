package io.mandate.verify.simulation.raft;

import io.mandate.raft.Message;
import io.mandate.raft.Message.RollbackCheck;
import io.mandate.verify.simulation.timeline.Timeline;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Delivers messages late, twice, in another order or not at all. */
final class Network {
    /** A direction between two members. */
    record Link(long from, long to) {}

    /** How messages fare. */
    record Weather(double lost, double repeated, long delayNanosMax) {}

    /** Several terms can pass meanwhile. */
    private static final long VERY_LATE_NANOS_MAX = 3_000_000_000L;

    private final Timeline timeline;
    private final RandomGenerator random;
    private final Map<Long, SimulatedMember> members = new HashMap<>();
    private final Set<Link> cut = new HashSet<>();
    private Weather weather;
    private long messages;

    /** For each member, the latest rollback check about it from each sender. */
    private final Map<Long, Map<Long, RollbackCheck>> rollbackChecks = new HashMap<>();

    private boolean carriesRollbackChecks;
    private double veryLate;

    Network(Timeline timeline, RandomGenerator random, Weather weather) {
        this.timeline = timeline;
        this.random = random;
        this.weather = weather;
    }

    void add(SimulatedMember member) {
        members.put(member.id(), member);
    }

    void weather(Weather next) {
        weather = next;
    }

    /** Without this call all rollback checks are lost, as between members of different releases. */
    void carryRollbackChecks() {
        carriesRollbackChecks = true;
    }

    /** This part of the messages arrives once more, very late. */
    void veryLate(double part) {
        veryLate = part;
    }

    /** What the members have said last of one of them, to whichever receiver, as if it was sent to that one. */
    List<RollbackCheck> latestRollbackChecksOf(long member) {
        return rollbackChecks.getOrDefault(member, Map.of()).values().stream()
                .filter(said -> said.from() != member)
                .map(said -> new RollbackCheck(
                        said.from(), member, said.term(), member, said.seenTerm(), said.acknowledged()))
                .toList();
    }

    void cut(long from, long to) {
        cut.add(new Link(from, to));
    }

    /** Cuts all links between these members and the others, and heals the rest. */
    void split(Set<Long> side) {
        healAll();
        for (long from : members.keySet()) {
            for (long to : members.keySet()) {
                if (side.contains(from) != side.contains(to)) {
                    cut(from, to);
                }
            }
        }
    }

    void healAll() {
        cut.clear();
    }

    long messages() {
        return messages;
    }

    void send(Message message) {
        if (message instanceof RollbackCheck rollbackCheck) {
            if (!carriesRollbackChecks) {
                return;
            }
            rollbackChecks
                    .computeIfAbsent(rollbackCheck.member(), first -> new TreeMap<>())
                    .put(rollbackCheck.from(), rollbackCheck);
        }
        if (veryLate > 0 && random.nextDouble() < veryLate) {
            timeline.in(
                    random.nextLong(VERY_LATE_NANOS_MAX),
                    () -> member(message.to()).receive(message));
        }
        messages++;
        timeline.tell(message::toString);
        deliver(message, () -> member(message.to()).receive(message));
        if (random.nextDouble() < weather.repeated()) {
            deliver(message, () -> member(message.to()).receive(message));
        }
    }

    void sendSnapshot(Message.SnapshotReceived received, StateMachine content) {
        timeline.tell(received::toString);
        deliver(received, () -> member(received.to()).receiveSnapshot(received, content));
    }

    Collection<SimulatedMember> members() {
        return members.values();
    }

    SimulatedMember member(long id) {
        return Objects.requireNonNull(members.get(id));
    }

    private void deliver(Message message, Runnable arrival) {
        if (!cut.contains(new Link(message.from(), message.to())) && random.nextDouble() >= weather.lost()) {
            timeline.in(random.nextLong(weather.delayNanosMax()), arrival);
        }
    }
}
