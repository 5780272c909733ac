package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.server.raft.ReplicaStatus;
import io.mandate.verify.simulation.timeline.Timeline;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Lets time pass until the store has done what it must, and fails the seed if that takes too long. */
final class Progress {
    /** Within this time of the end of all faults, the store serves again, and all replicas are equal. */
    private static final long HEALED_NANOS_MAX = 30_000 * MILLIS;

    /** A faulty leader gives way in two election timeouts. The rest is for elections with split votes. */
    private static final int ELECTION_TIMEOUTS_MAX = 10;

    /** For a pause to end, a silent connection to be given up, and a new one to be made. */
    private static final long RECONNECT_NANOS_MAX = 5_000 * MILLIS;

    private static final long PROBE_NANOS = 200 * MILLIS;

    private static final int PROBES_MORE = 50;

    private record Place(Machine machine, int group) {
        @Override
        public String toString() {
            return machine + " in group " + group;
        }
    }

    private final Environment environment;
    private final Timeline timeline;
    private final Workload workload;

    Progress(Environment environment, Workload workload) {
        this.environment = environment;
        this.timeline = environment.timeline;
        this.workload = workload;
    }

    /** Each healthy member acknowledges a new write, and then a linearizable read, in each group (S6). */
    void requireDespite(Predicate<Machine> faulty) {
        requireDespite(faulty, 0);
    }

    /** @param allowedNanos what slow disks or transfers may add */
    void requireDespite(Predicate<Machine> faulty, long allowedNanos) {
        Set<Place> served = new HashSet<>();
        Supplier<List<Place>> waiting = () -> environment.members().stream()
                .filter(faulty.negate())
                .flatMap(machine ->
                        IntStream.range(0, workload.groups().size()).mapToObj(group -> new Place(machine, group)))
                .filter(place -> !served.contains(place))
                .toList();
        long nanosMax = RECONNECT_NANOS_MAX + ELECTION_TIMEOUTS_MAX * environment.electionTimeoutNanos() + allowedNanos;
        long untilNanos = timeline.nowNanos() + nanosMax;
        Supplier<String> what = () ->
                "without " + environment.members().stream().filter(faulty).toList() + ", these serve: " + waiting.get();
        await(nanosMax, PROBE_NANOS + allowedNanos / PROBES_MORE, what, () -> {
            List<Place> places = waiting.get();
            if (timeline.nowNanos() > untilNanos
                    && !places.isEmpty()
                    && places.stream().allMatch(place -> needsEveryVoter(place.group(), faulty))) {
                environment.excuse(Excuse.DOUBT);
                return true;
            }
            for (Place place : places) {
                workload.groups().get(place.group()).clients().probe(place.machine(), () -> served.add(place));
            }
            return places.isEmpty();
        });
    }

    /** A healthy member cannot tell its torn write from damage, and the faulty one may have the only other copy. */
    private boolean needsEveryVoter(int group, Predicate<Machine> faulty) {
        return environment.leaderOf(group).isEmpty()
                && environment.members().stream().anyMatch(faulty)
                && environment.members().stream()
                        .filter(faulty.negate())
                        .map(Machine::process)
                        .anyMatch(process -> process != null && process.isPossiblyTruncated(group));
    }

    /** Waits for longer than the request timeout. No healthy node may then owe an answer from before. */
    void requireAnswers(Predicate<Machine> faulty) {
        long sinceNanos = timeline.nowNanos();
        timeline.runUntil(sinceNanos + (environment.settings.requestTimeoutMillis() + 200) * MILLIS);
        workload.groups().forEach(group -> group.clients().requireAnswers(sinceNanos, faulty.negate()));
        timeline.requireNoViolation();
    }

    void requireWrites() {
        for (Workload.Group group : workload.groups()) {
            long before = group.clients().acknowledged();
            awaitHealed("a write is acknowledged", () -> group.clients().acknowledged() > before);
        }
    }

    /**
     * Stops the clients. All replicas then hold the same complete log, all leases end, and all watches have seen it.
     */
    void requireEqualReplicas(BooleanSupplier settled) {
        workload.stop();
        awaitHealed(
                "all replicas have applied the same, all leases have ended, and all watches have got everything",
                () -> settled.getAsBoolean()
                        && workload.groups().stream().allMatch(Workload.Group::isAtRest)
                        && IntStream.range(0, environment.settings.groups()).allMatch(this::haveAppliedTheSame));
        for (Machine machine : environment.members()) {
            Objects.requireNonNull(machine.process()).compareContent();
        }
    }

    private boolean haveAppliedTheSame(int group) {
        Set<Optional<Long>> applied = environment.members().stream()
                .map(machine -> machine.status(group).map(ReplicaStatus::appliedIndex))
                .collect(Collectors.toSet());
        return applied.size() == 1 && !applied.contains(Optional.<Long>empty()) && possiblyTruncatedMembers(group) == 0;
    }

    private long possiblyTruncatedMembers(int group) {
        return environment.members().stream()
                .map(Machine::process)
                .filter(process -> process != null && process.isPossiblyTruncated(group))
                .count();
    }

    void awaitHealed(String what, BooleanSupplier condition) {
        await(HEALED_NANOS_MAX, 50 * MILLIS, () -> "after all faults: " + what, condition);
    }

    private void await(long nanosMax, long stepNanos, Supplier<String> what, BooleanSupplier condition) {
        long untilNanos = timeline.nowNanos() + nanosMax;
        while (!condition.getAsBoolean()) {
            if (timeline.nowNanos() > untilNanos) {
                throw new Violation("Progress", "not in " + nanosMax / MILLIS + " ms " + what.get() + ": " + state());
            }
            timeline.runUntil(timeline.nowNanos() + stepNanos);
        }
    }

    /** What the replicas, leases and watches have come to. */
    private String state() {
        List<String> groups = new ArrayList<>();
        for (int group = 0; group < environment.settings.groups(); group++) {
            List<String> replicas = new ArrayList<>();
            for (Machine machine : environment.machines()) {
                replicas.add(machine.status(group).map(Object::toString).orElse(machine + " is down"));
            }
            groups.add("group " + group + " of " + environment.members() + ", " + possiblyTruncatedMembers(group)
                    + " in doubt: " + replicas);
        }
        return String.join("; ", groups) + "; " + workload.groups();
    }
}
