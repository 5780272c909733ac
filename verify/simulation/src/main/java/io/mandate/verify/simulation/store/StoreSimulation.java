package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.server.raft.RaftSettings;
import io.mandate.verify.simulation.timeline.Timeline;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A store of three or five nodes under faults: a network that loses, repeats, delays and cuts; nodes that crash, stand
 * still, and lose power in the middle of a write; clocks that differ; and the faults of the seed's {@link Profile}.
 * Then everything heals, and the store must make progress, and all replicas become equal.
 */
public final class StoreSimulation {
    private static final long FAULTY_MILLIS = 5_000;

    /**
     * What happened in a seed, or in several.
     *
     * @param violation the violated invariant, with the evidence; null if there is none
     * @param acknowledged the writes that clients know to be applied
     * @param terms the Raft terms that had a leader, of all groups
     * @param leases the leases that have ended
     * @param snapshots how often a replica has got a leader's snapshot
     * @param faults how often each fault has taken effect, if at all
     * @param excused the seeds without a violation of which less than everything was demanded, by their first excuse
     */
    public record Result(
            @Nullable String violation,
            long acknowledged,
            long terms,
            long leases,
            long snapshots,
            Map<Fault, Long> faults,
            Map<Excuse, Long> excused) {
        public static final Result NOTHING = new Result(null, 0, 0, 0, 0, Map.of(), Map.of());

        public Result plus(Result other) {
            return new Result(
                    violation == null ? other.violation : violation,
                    acknowledged + other.acknowledged,
                    terms + other.terms,
                    leases + other.leases,
                    snapshots + other.snapshots,
                    merged(faults, other.faults),
                    merged(excused, other.excused));
        }

        private static <K> Map<K, Long> merged(Map<K, Long> one, Map<K, Long> other) {
            Map<K, Long> sum = new TreeMap<>(one);
            other.forEach((key, count) -> sum.merge(key, count, Long::sum));
            return Collections.unmodifiableMap(sum);
        }
    }

    private final Profile profile;
    private final Consumer<String> transcript;
    private final SplittableRandom random;
    private final RaftSettings settings;

    /** More than one only if the store is lost and made anew. */
    private final List<Cluster> clusters = new ArrayList<>();

    public StoreSimulation(long seed) {
        this(seed, Timeline.SILENT);
    }

    /** @param transcript gets a line for each thing that happens */
    public StoreSimulation(long seed, Consumer<String> transcript) {
        this.profile = Profile.of(seed);
        this.transcript = transcript;
        this.random = new SplittableRandom(seed);
        long electionTimeoutMillis = 300 + random.nextLong(700);
        this.settings = new RaftSettings(
                groups(),
                electionTimeoutMillis / (4 + random.nextInt(6)),
                electionTimeoutMillis,
                snapshotCount(),
                profile == Profile.MEMORY ? LargeRequests.REQUEST_BYTES_MAX : 1 << 20);
    }

    private int groups() {
        return switch (profile) {
            case MEMORY -> 2;
            case TRANSFERS -> SlowTransfers.GROUPS;
            default -> 1 + random.nextInt(3);
        };
    }

    /** Several profiles need snapshots. Memory is at risk when they are rare, as they are by default. */
    private long snapshotCount() {
        if (profile == Profile.MEMORY && random.nextBoolean()) {
            return RaftSettings.DEFAULT.snapshotCount();
        }
        return switch (profile) {
            case DAMAGE, MISHAPS -> 4 + random.nextLong(8L << random.nextInt(4));
            case TRANSFERS -> 4 + random.nextLong(8);
            default -> 20 + random.nextLong(120);
        };
    }

    /** Adds a line that a node has logged to the transcript. */
    public void logged(String line) {
        latest().environment.logged(line);
    }

    private Cluster latest() {
        return clusters.getLast();
    }

    /** Runs the seed. */
    public Result run() {
        String violation = null;
        try {
            Cluster cluster =
                    create(Environment.Origin.first(profile != Profile.MEMORY && random.nextInt(3) == 0 ? 5 : 3));
            switch (profile) {
                case CRASHES -> crashes(cluster);
                case DAMAGE -> damage(cluster);
                case STALLS -> stalls(cluster);
                case MEMORY -> memory(cluster);
                case DISASTERS -> new Disasters(random, this::create).run(cluster);
                case MISHAPS -> compoundFaults(cluster);
                case TRANSFERS -> new SlowTransfers(cluster).run();
                case SLOWNESS -> SlowDisks.run(cluster);
            }
        } catch (Violation found) {
            Environment environment = latest().environment;
            Optional<Excuse> excuse = latest().images.excuse(found);
            if (excuse.isPresent()) {
                environment.tell("the seed", "ends: " + found.getMessage());
                environment.excuse(excuse.get());
            } else {
                violation = "at " + environment.timeline.nowNanos() / MILLIS + " ms: " + found.getMessage();
            }
        }
        Map<Excuse, Long> excused = violation != null
                ? Map.of()
                : latest().environment
                        .excuse()
                        .map(excuse -> Map.of(excuse, 1L))
                        .orElse(Map.of());
        Result result = new Result(violation, 0, 0, 0, 0, Map.of(), excused);
        return clusters.stream().map(StoreSimulation::totals).reduce(result, Result::plus);
    }

    private Cluster create(Environment.Origin origin) {
        Cluster cluster = new Cluster(new Environment(new Timeline(transcript), random, settings, profile, origin));
        clusters.add(cluster);
        cluster.environment.tell("the seed", "has the profile " + profile + " and " + settings);
        return cluster;
    }

    private static void crashes(Cluster cluster) {
        cluster.start(cluster.changes::addOrRemove);
        cluster.runFor(FAULTY_MILLIS);
        cluster.finish(() -> true);
        if (cluster.environment.hasLongLeases && cluster.environment.random.nextInt(4) == 0) {
            cluster.workload.groups().getFirst().holders().requireEndDespiteNewLeader(0, cluster.progress);
        }
    }

    /** When all members run again, the store must serve, however long a snapshot takes. */
    private void compoundFaults(Cluster cluster) {
        Environment environment = cluster.environment;
        CompoundFaults compoundFaults = new CompoundFaults(cluster);
        long transferNanos = random.nextBoolean() ? 0 : random.nextLong(4 * environment.electionTimeoutNanos());
        environment.slowDownTransfers(transferNanos, (from, to) -> {});
        cluster.start(cluster.changes::grow);
        compoundFaults.start();
        cluster.runFor(FAULTY_MILLIS);
        if (random.nextInt(4) == 0) {
            compoundFaults.restoreAll();
        }
        environment.heal();
        cluster.workload.slowDown();
        cluster.runFor(1_000);
        environment.machines().forEach(Machine::release);
        cluster.progress.requireDespite(machine -> false, 4 * transferNanos + 2 * MemberChanges.TIMEOUT_NANOS);
        environment.slowDownTransfers(0, (from, to) -> {});
        cluster.finish(() -> true);
    }

    private static void damage(Cluster cluster) {
        Minority minority = new Minority(cluster.environment, cluster.changes);
        DamageFaults faults = new DamageFaults(cluster.environment, cluster.workload, minority, cluster.images);
        cluster.start(cluster.changes::grow);
        faults.start();
        cluster.runFor(FAULTY_MILLIS);
        cluster.environment.heal();
        cluster.progress.requireDespite(minority::contains);
        faults.stop();
        minority.heal();
        cluster.finish(() -> !minority.isReplacing());
        faults.requireScrubbed();
    }

    private void stalls(Cluster cluster) {
        Minority minority = new Minority(cluster.environment, cluster.changes);
        StallFaults faults = new StallFaults(cluster.environment, minority);
        cluster.start(cluster.changes::grow);
        faults.start();
        cluster.runFor(FAULTY_MILLIS / 2);
        cluster.environment.heal();
        cluster.progress.requireDespite(minority::contains);
        faults.strikeForGood();
        cluster.progress.requireDespite(minority::contains);
        if (random.nextInt(3) == 0) {
            cluster.workload.slowDown();
            cluster.progress.requireAnswers(minority::contains);
        }
        minority.heal();
        cluster.finish(() -> true);
    }

    private static void memory(Cluster cluster) {
        LargeRequests requests = new LargeRequests(cluster.environment);
        cluster.start(() -> {});
        requests.start();
        cluster.runFor(FAULTY_MILLIS);
        cluster.environment.heal();
        cluster.progress.awaitHealed("large requests are answered", requests.goesOn());
        requests.stop();
        cluster.environment.anyMachine().kill();
        cluster.finish(() -> true);
    }

    private static Result totals(Cluster cluster) {
        List<Workload.Group> groups = cluster.workload.groups();
        List<GroupChecker> checkers = cluster.environment.checkers;
        return new Result(
                null,
                sum(groups, group -> group.clients().acknowledged()),
                sum(checkers, GroupChecker::terms),
                sum(groups, group -> group.holders().ended()),
                sum(checkers, GroupChecker::snapshots),
                cluster.environment.faults(),
                Map.of());
    }

    private static <T> long sum(List<T> parts, ToLongFunction<T> count) {
        return parts.stream().mapToLong(count).sum();
    }
}
