package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.MemberRequest.Kind;
import io.mandate.server.raft.Members;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** An operator who adds, promotes, removes and replaces members, through any node. */
final class MemberChanges {
    private static final long RETRY_NANOS = 400 * MILLIS;

    private static final long POLL_NANOS = 100 * MILLIS;
    static final long TIMEOUT_NANOS = 2_000 * MILLIS;

    /** Above the ids of the members that {@link #addOrRemove} adds. */
    private static final long FIRST_NEW_ID = 100;

    private final Environment environment;

    /** The requests of nodes that have started without their volume. */
    private final Map<Machine, MemberRequest> strays = new HashMap<>();

    /** The decisions that have given a stray node a place, by its new id. */
    private final Map<Long, Members> granted = new HashMap<>();

    private long nextId = FIRST_NEW_ID;
    private long learner;
    private boolean promoted;

    MemberChanges(Environment environment) {
        this.environment = environment;
    }

    void addOrRemove() {
        if (environment.random.nextBoolean()) {
            add(Kind.ADD, environment.machines().size() + 1L);
        } else {
            ask(MemberRequest.remove(environment.anyMachine().id()), members -> {});
        }
    }

    /** Takes one member a step from learner to voter. No voter is removed, so a faulty minority stays one. */
    void grow() {
        if (learner == 0) {
            learner = nextId++;
        }
        if (environment.wasReplaced(learner)) {
            return;
        }
        if (environment.machine(learner) == null) {
            add(Kind.ADD_LEARNER, learner);
        } else if (!promoted) {
            ask(MemberRequest.promote(learner), members -> {
                promoted = true;
                environment.count(Fault.PROMOTIONS);
            });
        }
    }

    private void add(Kind kind, long id) {
        Consumer<Members> start = members -> {
            if (environment.machine(id) == null && !environment.wasReplaced(id) && members.contains(id)) {
                environment.add(id, members);
            }
        };
        // A learner claims its id with its disk before it starts. A later disk at its URL then gets another id.
        MemberRequest claim = new MemberRequest(Kind.JOIN, id, Machine.peerUrl(id), new UUID(1, id), false);
        ask(
                new MemberRequest(kind, id, Machine.peerUrl(id), ClusterMember.NO_DISK, false),
                kind == Kind.ADD ? start : members -> ask(claim, start));
    }

    /** The machine gets an empty disk, and asks for its place until the cluster gives it one, under a new id. */
    void replace(Machine lost, Consumer<Machine> joined) {
        environment.tell(lost, "gets an empty disk");
        lost.retire();
        join(lost, requestForThePlaceOf(lost), joined);
        giveUpIfAwaited(lost);
    }

    /** Restarts the other nodes with {@code --give-up-members}, as soon as a group seems to wait for a lost disk. */
    private void giveUpIfAwaited(Machine lost) {
        environment.timeline.in(TIMEOUT_NANOS, () -> {
            List<NodeProcess> running = environment.machines().stream()
                    .map(Machine::process)
                    .filter(Objects::nonNull)
                    .toList();
            if (running.stream().anyMatch(process -> process.mayWaitFor(lost.id()))) {
                environment.tell(lost, "is given up");
                environment.count(Fault.GIVEN_UP_MEMBERS);
                environment.givenUp.add(lost.id());
                running.forEach(process -> process.machine().kill());
                running.forEach(process -> process.machine().start());
            } else {
                giveUpIfAwaited(lost);
            }
        });
    }

    private MemberRequest requestForThePlaceOf(Machine machine) {
        long id = nextId++;
        return new MemberRequest(Kind.JOIN, id, machine.peerUrl(), new UUID(1, id), false);
    }

    /**
     * A node runs on an empty directory for a while, and asks for its own place. Then it has its volume again. If the
     * cluster has given the place away by then, or turns the node away later, the operator leaves it the empty
     * directory.
     *
     * @param replaced runs in that case
     */
    void startWithoutVolume(Machine machine, long nanos, Runnable replaced) {
        if (machine.isRetired() || !machine.isInitialized()) {
            return;
        }
        environment.tell(machine, "starts without its volume");
        environment.count(Fault.STARTS_WITHOUT_A_VOLUME);
        machine.keepDown(nanos);
        boolean first = !strays.containsKey(machine);
        MemberRequest request = strays.computeIfAbsent(machine, this::requestForThePlaceOf);
        askWhileDown(machine, request, environment.timeline.nowNanos() + nanos);
        if (first) {
            awaitReplacement(machine, request, 0, replaced);
        }
    }

    private void askWhileDown(Machine machine, MemberRequest request, long untilNanos) {
        if (machine.isKeptDown() && !machine.isRetired() && environment.timeline.nowNanos() < untilNanos) {
            environment.machines().forEach(other -> ask(other, request, members -> granted.put(request.id(), members)));
            environment.timeline.in(RETRY_NANOS, () -> askWhileDown(machine, request.again(), untilNanos));
        }
    }

    /** @param stuckNanos how long a store without faults has lacked a leader since the place was given away */
    private void awaitReplacement(Machine machine, MemberRequest request, long stuckNanos, Runnable replaced) {
        // The operator has seen the decision, even if the nodes that run have not applied it again since their start.
        environment
                .latestMembers()
                .filter(members -> members.contains(request.id()))
                .ifPresent(members -> granted.put(request.id(), members));
        Optional<Members> decided = Optional.ofNullable(granted.get(request.id()));
        if (decided.isPresent() && (machine.isRetired() || machine.isKeptDown() || stuckNanos > TIMEOUT_NANOS)) {
            machine.retire();
            environment.replaced(machine);
            if (stuckNanos > TIMEOUT_NANOS) {
                environment.excuse(Excuse.LATE_JOIN);
            }
            environment.add(request.id(), decided.get());
            giveUpIfAwaited(machine);
            replaced.run();
        } else {
            boolean stuck = decided.isPresent()
                    && !environment.isFaulty()
                    && !environment.machines().stream().anyMatch(Machine::isKeptDown)
                    && IntStream.range(0, environment.settings.groups())
                            .anyMatch(group -> environment.leaderOf(group).isEmpty());
            long nanos = stuckNanos + (stuck ? POLL_NANOS : 0);
            environment.timeline.in(POLL_NANOS, () -> awaitReplacement(machine, request, nanos, replaced));
        }
    }

    private void join(Machine lost, MemberRequest request, Consumer<Machine> joined) {
        if (environment.wasReplaced(lost.id())) {
            return;
        }
        ask(request, members -> {
            if (!environment.wasReplaced(lost.id())) {
                environment.count(Fault.REPLACED_DISKS);
                environment.replaced(lost);
                joined.accept(environment.add(request.id(), members));
            }
        });
        environment.timeline.in(RETRY_NANOS, () -> join(lost, request.again(), joined));
    }

    private void ask(MemberRequest request, Consumer<Members> decided) {
        ask(environment.anyMachine(), request, decided);
    }

    private void ask(Machine through, MemberRequest request, Consumer<Members> decided) {
        if (request.kind() == Kind.REMOVE) {
            environment.askedToLeave.add(request.id());
        } else if (request.kind() == Kind.JOIN) {
            environment.machines().stream()
                    .filter(machine ->
                            machine.id() != request.id() && machine.peerUrl().equals(request.peerUrl()))
                    .forEach(replaced -> environment.askedToLeave.add(replaced.id()));
        }
        through.call(
                0,
                at -> at.process().driver().members().change(request).whenComplete((members, failure) -> {
                    environment.timeline.tell(() ->
                            Environment.line("members", request + " -> " + (members == null ? failure : members)));
                    if (members != null) {
                        environment.timeline.in(0, () -> decided.accept(members));
                    }
                }));
    }
}
