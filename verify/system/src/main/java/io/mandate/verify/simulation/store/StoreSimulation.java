package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.RaftSettings;
import io.mandate.verify.simulation.timeline.Timeline;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A store of three or five nodes under faults: a network that loses, repeats, delays and cuts; nodes that crash, stand
 * still, and lose power in the middle of a write; clocks that differ. Then everything heals, and the store must make
 * progress, and all replicas become equal.
 */
public final class StoreSimulation {
    private static final long MILLIS = 1_000_000;
    private static final long FAULTY_NANOS = 5_000 * MILLIS;

    /** Within this time of the end of all faults, the store serves again, and all replicas are equal. */
    private static final long PROGRESS_NANOS_MAX = 30_000 * MILLIS;

    /**
     * Requests in bursts form batches and fill queues. A high load all the time costs more, and meets no more faults.
     */
    private static final int BURST_REQUESTS_MAX = 60;

    /**
     * What happened in a seed.
     *
     * @param violation the violated invariant, with the evidence; null if there is none
     * @param acknowledged the writes that clients know to be applied
     * @param terms the Raft terms that had a leader, of all groups
     * @param leases the leases that have ended
     * @param snapshots how often a replica has got a leader's snapshot
     */
    public record Result(@Nullable String violation, long acknowledged, long terms, long leases, long snapshots) {}

    private final Timeline timeline;
    private final SplittableRandom random;
    private final Environment environment;
    private final List<HistoryClients> clients = new ArrayList<>();
    private final List<WatchingClient> watchers = new ArrayList<>();
    private final List<LeaseHolders> holders = new ArrayList<>();
    private final long requestNanosMax;
    private final long disturbNanosMax;
    private boolean stopped;

    public StoreSimulation(long seed) {
        this(seed, Timeline.SILENT);
    }

    /** @param transcript gets a line for each thing that happens */
    public StoreSimulation(long seed, Consumer<String> transcript) {
        timeline = new Timeline(transcript);
        random = new SplittableRandom(seed);
        long electionTimeoutMillis = 300 + random.nextLong(700);
        environment = new Environment(
                timeline,
                random,
                random.nextInt(3) > 0 ? 3 : 5,
                new RaftSettings(
                        1 + random.nextInt(3),
                        electionTimeoutMillis / (4 + random.nextInt(6)),
                        electionTimeoutMillis,
                        20 + random.nextLong(120),
                        1 << 20));
        requestNanosMax = 30 * MILLIS + random.nextLong(60 * MILLIS);
        disturbNanosMax = random.nextInt(3) == 0 ? 100 * MILLIS : 600 * MILLIS;
        for (GroupWitness witness : environment.witnesses) {
            HistoryClients group = new HistoryClients(environment, clients.size());
            clients.add(group);
            watchers.add(new WatchingClient(environment, group, witness.history()));
            LeaseHolders leases = new LeaseHolders(environment, group);
            holders.add(leases);
            witness.observeLeases(leases);
        }
    }

    /** Adds a line that a node has logged to the transcript. */
    public void logged(String line) {
        environment.logged(line);
    }

    /** Runs the seed. */
    public Result run() {
        String violation = null;
        try {
            environment.machines().forEach(Machine::start);
            watchers.forEach(WatchingClient::start);
            clients.forEach(group -> new SessionClient(environment, group, 4 * requestNanosMax, () -> stopped).start());
            keepRequesting();
            operate();
            disturb();
            timeline.runUntil(FAULTY_NANOS);
            environment.heal();
            requireProgress();
            requireEqualReplicas();
            for (int group = 0; group < clients.size(); group++) {
                clients.get(group).check(environment.witnesses.get(group).history());
            }
            timeline.requireNoViolation();
        } catch (Violation found) {
            violation = "at " + timeline.nowNanos() / MILLIS + " ms: " + found.getMessage();
        }
        return new Result(
                violation,
                clients.stream().mapToLong(HistoryClients::acknowledged).sum(),
                environment.witnesses.stream().mapToLong(GroupWitness::terms).sum(),
                holders.stream().mapToLong(LeaseHolders::ended).sum(),
                environment.witnesses.stream()
                        .mapToLong(GroupWitness::snapshots)
                        .sum());
    }

    /** The requests of all clients but those with a loop of their own. */
    private void keepRequesting() {
        if (!stopped) {
            request();
            timeline.in(random.nextLong(requestNanosMax), this::keepRequesting);
        }
    }

    private void burst() {
        long nanos = MILLIS << random.nextInt(9);
        for (int left = random.nextInt(BURST_REQUESTS_MAX); left > 0; left--) {
            timeline.in(random.nextLong(nanos), this::request);
        }
    }

    private void request() {
        if (stopped) {
            return;
        }
        int group = random.nextInt(clients.size());
        Machine machine = environment.anyMachine();
        switch (random.nextInt(20)) {
            case 0 -> holders.get(group).begin(machine);
            case 1 -> compact(group, machine);
            case 2, 3, 4, 5, 6, 7, 8 -> clients.get(group).read(machine);
            default -> clients.get(group).write(machine);
        }
    }

    private void compact(int group, Machine machine) {
        long revision = environment.witnesses.get(group).history().size() - random.nextLong(50);
        clients.get(group)
                .call(machine, at -> at.replica().propose(Request.of(new Command.Compact(Math.max(1, revision)))));
    }

    /** Starts machines that are down. */
    private void operate() {
        environment.anyMachine().start();
        timeline.in(random.nextLong(200 * MILLIS), this::operate);
    }

    private void disturb() {
        if (!environment.isFaulty()) {
            return;
        }
        Machine machine = environment.anyMachine();
        switch (random.nextInt(16)) {
            case 0, 1 -> machine.kill();
            case 2 -> machine.losePower();
            case 3, 4 -> machine.losePowerAfter(random.nextLong(2L << random.nextInt(8)));
            case 5 -> environment.machines().forEach(Machine::losePower);
            case 6 -> machine.pause(random.nextLong(1_500 * MILLIS));
            case 7 -> cutOff(machine);
            case 8 -> environment.cut(machine.id(), environment.anyMachine().id());
            case 9, 10 -> environment.healNetwork();
            case 11 -> machine.stop();
            case 12 -> addMember(machine);
            case 13 ->
                changeMembers(
                        machine, MemberRequest.remove(environment.anyMachine().id()));
            case 14 -> burst();
            default -> moveLeader(machine);
        }
        timeline.in(random.nextLong(disturbNanosMax), this::disturb);
    }

    private void cutOff(Machine machine) {
        boolean oneWay = random.nextBoolean();
        for (Machine other : environment.machines()) {
            environment.cut(machine.id(), other.id());
            if (!oneWay) {
                environment.cut(other.id(), machine.id());
            }
        }
    }

    private void moveLeader(Machine to) {
        int group = random.nextInt(clients.size());
        for (Machine machine : environment.machines()) {
            clients.get(group).call(machine, at -> {
                if (at.replica().status().isLeader()) {
                    at.replica().moveLeader(to.id());
                }
            });
        }
    }

    private void addMember(Machine by) {
        long id = environment.machines().size() + 1L;
        changeMembers(by, new MemberRequest(MemberRequest.Kind.ADD, id, Machine.peerUrl(id), new UUID(0, 0), false))
                .thenAccept(members -> {
                    if (environment.machine(id) == null) {
                        environment.add(id, members);
                    }
                });
    }

    /** Completes with the members that were decided. */
    private CompletableFuture<Set<Long>> changeMembers(Machine by, MemberRequest request) {
        CompletableFuture<Set<Long>> changed = new CompletableFuture<>();
        NodeProcess process = by.process();
        if (process != null) {
            by.later(
                    process,
                    0,
                    () -> process.driver().members().change(request).whenComplete((members, failure) -> {
                        environment.tell("members", request + " -> " + (members == null ? failure : members));
                        if (members != null) {
                            changed.complete(ids(members));
                        }
                    }));
        }
        return changed;
    }

    private static Set<Long> ids(Members members) {
        return members.list().stream().map(ClusterMember::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The members that were decided last, as far as a running node knows. */
    private List<Machine> members() {
        return environment.machines().stream()
                .map(Machine::process)
                .filter(Objects::nonNull)
                .map(process -> process.driver().members().members())
                .max(Comparator.comparing(Members::version))
                .map(latest -> ids(latest).stream()
                        .map(environment::machine)
                        .filter(Objects::nonNull)
                        .toList())
                .orElse(List.of());
    }

    private void requireProgress() {
        List<Long> before = clients.stream().map(HistoryClients::acknowledged).toList();
        await("a write is acknowledged in each group", () -> {
            for (int group = 0; group < clients.size(); group++) {
                if (clients.get(group).acknowledged() <= before.get(group)) {
                    return false;
                }
            }
            return true;
        });
    }

    /** When the clients have stopped: all replicas hold the same, all leases end, and all watches have seen it. */
    private void requireEqualReplicas() {
        stopped = true;
        await("all replicas have applied the same, all leases have ended, and all watches have got everything", () -> {
            for (int group = 0; group < clients.size(); group++) {
                if (!isAtRest(group)) {
                    return false;
                }
            }
            return true;
        });
        for (Machine machine : members()) {
            Objects.requireNonNull(machine.process()).compareContent();
        }
    }

    private boolean isAtRest(int group) {
        Set<Long> applied = new HashSet<>();
        for (Machine machine : members()) {
            NodeProcess process = machine.process();
            if (process == null) {
                return false;
            }
            applied.add(process.group(group).replica().status().appliedIndex());
        }
        return applied.size() == 1
                && holders.get(group).haveEnded()
                && watchers.get(group).nextRevision()
                        == environment.witnesses.get(group).history().size() + 2;
    }

    /** What the replicas, leases and watches of a group have come to. */
    private String state(int group) {
        List<String> replicas = new ArrayList<>();
        for (Machine machine : environment.machines()) {
            NodeProcess process = machine.process();
            replicas.add(
                    process == null
                            ? machine + " is down"
                            : process.group(group).replica().status().toString());
        }
        return "group " + group + " of " + members() + ": " + replicas + ", leases "
                + (holders.get(group).haveEnded() ? "have ended" : "are left") + ", watched until revision "
                + (watchers.get(group).nextRevision() - 1) + " of "
                + (environment.witnesses.get(group).history().size() + 1);
    }

    private void await(String what, BooleanSupplier condition) {
        long untilNanos = timeline.nowNanos() + PROGRESS_NANOS_MAX;
        while (!condition.getAsBoolean()) {
            if (timeline.nowNanos() > untilNanos) {
                String groups =
                        IntStream.range(0, clients.size()).mapToObj(this::state).collect(Collectors.joining("; "));
                throw new Violation(
                        "Progress",
                        "not " + PROGRESS_NANOS_MAX / MILLIS + " ms after all faults: " + what + ": " + groups);
            }
            timeline.runUntil(timeline.nowNanos() + 50 * MILLIS);
        }
    }
}
