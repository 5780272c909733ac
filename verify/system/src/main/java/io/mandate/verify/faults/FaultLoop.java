package io.mandate.verify.faults;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.verify.history.ClientOperation;
import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.ClientOperation.Write;
import io.mandate.verify.history.History;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills, stops or pauses nodes under load, and then checks what the clients saw, for each group separately. The cluster
 * must be new, because a history begins with the first write.
 */
public final class FaultLoop {
    private static final Duration FLOOR_TIMEOUT = Duration.ofMinutes(1);

    private final ProcessCluster cluster;
    private final Options options;
    private final SplittableRandom random;
    private final List<Hit> hits = new ArrayList<>();

    private FaultLoop(ProcessCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
        this.random = new SplittableRandom(options.seed());
    }

    /** A fault of servers. */
    public enum Fault {
        /** SIGKILL of one node; every other time a node that leads a group. */
        KILL_ONE,
        /** SIGKILL of all nodes at once. */
        KILL_ALL,
        /** SIGTERM of all nodes at once. */
        TERMINATE_ALL,
        /** SIGSTOP of one node, and SIGCONT half a second later; every other time a node that leads a group. */
        PAUSE_ONE
    }

    /**
     * The parameters of a run.
     *
     * @param faults injected one after the other
     * @param groups groups of the cluster; the clients are spread over them
     * @param clients the number of operations in flight at all times
     * @param keys keys in each group; with fewer keys, more compare-and-swaps conflict
     * @param acknowledgedFloor with fewer acknowledged writes the run is void; the run is prolonged a little to reach
     *     it
     * @param oldReads plants a fault: reads return the state before the last acknowledged write, which the checker must
     *     detect
     * @param seed of all random choices: nodes, moments, keys and operations
     */
    public record Options(
            List<Fault> faults,
            int groups,
            int clients,
            int keys,
            long acknowledgedFloor,
            boolean oldReads,
            long seed) {
        public Options {
            faults = List.copyOf(faults);
        }

        int rounds() {
            return faults.size();
        }
    }

    /** A fault that was injected into running nodes. */
    private record Hit(boolean leader, long nanos) {}

    /** Injects the faults under load, and checks the result. The cluster is left running. */
    public static Report run(ProcessCluster cluster, Options options) {
        return run(cluster, options, () -> {});
    }

    /** As {@link #run(ProcessCluster, Options)}, and does something else under load before the faults. */
    public static Report run(ProcessCluster cluster, Options options, Runnable change) {
        return new FaultLoop(cluster, options).run(change);
    }

    private Report run(Runnable change) {
        Workload.Load each = new Workload.Load(
                Math.max(1, options.clients() / options.groups()),
                0,
                options.keys(),
                Workload.OPERATIONS_PER_SECOND_MAX / options.groups());
        long startNanos = System.nanoTime();
        try (CheckedLoad load = new CheckedLoad(cluster, options.groups(), each, options.oldReads(), options.seed())) {
            change.run();
            for (int round = 0; round < options.rounds(); round++) {
                pause(300, 1500);
                Fault fault = options.faults().get(round);
                switch (fault) {
                    case KILL_ONE, PAUSE_ONE -> hurtOne(fault, round % 2 == 0);
                    case KILL_ALL, TERMINATE_ALL -> endAllAndRestart(fault);
                }
            }
            pause(500, 1000);
            awaitFloor(load, startNanos);
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            return report(load.stopAndCheck(), elapsed);
        }
    }

    /** A slow machine takes longer, and the run proves as much. */
    private void awaitFloor(CheckedLoad load, long startNanos) {
        holdsWithin(
                FLOOR_TIMEOUT,
                () -> load.hasAcknowledgedSince(startNanos) && load.acknowledged() >= options.acknowledgedFloor());
    }

    private void endAllAndRestart(Fault fault) {
        for (ClusterNode node : cluster.nodes()) {
            requireRunning(node);
        }
        long nanos = System.nanoTime();
        if (fault == Fault.KILL_ALL) {
            cluster.killAll();
        } else {
            cluster.stopAll();
        }
        hits.add(new Hit(true, nanos));
        cluster.restartAll();
    }

    private static void requireRunning(ClusterNode node) {
        if (!node.isRunning()) {
            throw new IllegalStateException(
                    node + " ended by itself" + node.process().logTail());
        }
    }

    private void hurtOne(Fault fault, boolean wantLeader) {
        int group = random.nextInt(options.groups());
        OptionalInt leader = cluster.leader(group);
        int victim = wantLeader ? leader.orElseGet(() -> cluster.awaitLeader(group)) : random.nextInt(cluster.size());
        ClusterNode node = cluster.node(victim);
        requireRunning(node);
        boolean leads = wantLeader || (leader.isPresent() && leader.getAsInt() == victim);
        hits.add(new Hit(leads, System.nanoTime()));
        if (fault == Fault.KILL_ONE) {
            node.kill9();
            pause(0, 1500);
            cluster.restart(victim);
        } else {
            node.process().suspend();
            pause(300, 700);
            node.process().resume();
        }
    }

    private void pause(int millisMin, int millisMax) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(millisMin, millisMax)));
    }

    private Report report(CheckedLoad.Result result, Duration elapsed) {
        List<String> failures = new ArrayList<>(result.failures());
        long applied = 0;
        long refused = 0;
        long unknown = 0;
        long reads = 0;
        for (History history : result.histories()) {
            long appliedBefore = applied;
            for (ClientOperation operation : history.operations()) {
                if (operation instanceof Write write) {
                    applied += write.outcome() == Outcome.APPLIED ? 1 : 0;
                    refused += write.outcome() == Outcome.REFUSED ? 1 : 0;
                    unknown += write.outcome() == Outcome.UNKNOWN ? 1 : 0;
                } else {
                    reads++;
                }
            }
            if (applied == appliedBefore) {
                failures.add("VOID: a group acknowledged no write, so the run shows nothing about it");
            }
        }
        long leaderHits = hits.stream().filter(Hit::leader).count();
        if (hits.size() < options.rounds() || 2 * leaderHits < options.rounds()) {
            failures.add("VOID: " + hits.size() + " faults, " + leaderHits + " of the leader, were planned to be "
                    + options.rounds());
        }
        if (applied < options.acknowledgedFloor()) {
            failures.add(
                    "VOID: " + applied + " acknowledged writes are below the floor of " + options.acknowledgedFloor());
        }
        return new Report(
                options,
                hits.size(),
                leaderHits,
                applied,
                refused,
                unknown,
                reads,
                result.watchStreams(),
                elapsed,
                result.histories().stream()
                        .mapToLong(history -> longestOutageMillis(history.operations()))
                        .max()
                        .orElse(0),
                failures);
    }

    /**
     * The longest time from a kill to the first acknowledgement of a write to the group that was sent after the kill.
     */
    private long longestOutageMillis(List<ClientOperation> history) {
        long longestNanos = 0;
        for (Hit hit : hits) {
            long firstNanos = Long.MAX_VALUE;
            for (ClientOperation operation : history) {
                if (operation instanceof Write write
                        && write.outcome() == Outcome.APPLIED
                        && write.callNanos() - hit.nanos() > 0) {
                    firstNanos = Math.min(firstNanos, write.returnNanos() - hit.nanos());
                }
            }
            longestNanos = Math.max(longestNanos, firstNanos);
        }
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }

    /**
     * The result of a run.
     *
     * @param hits injected faults, {@code leaderHits} of them into a leader
     * @param refused compare-and-swaps whose comparison was false
     * @param unknown writes that ended with an error
     * @param watchStreams streams that the watch during the load used
     * @param longestOutageMillis longest time from a kill until every group has acknowledged a write sent after it;
     *     reported, not checked
     * @param failures empty if the run was not void and no rule was violated
     */
    public record Report(
            Options options,
            int hits,
            long leaderHits,
            long acknowledged,
            long refused,
            long unknown,
            long reads,
            int watchStreams,
            Duration elapsed,
            long longestOutageMillis,
            List<String> failures) {
        public Report {
            failures = List.copyOf(failures);
        }
    }
}
