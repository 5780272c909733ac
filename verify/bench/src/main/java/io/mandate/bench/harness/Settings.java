package io.mandate.bench.harness;

import io.mandate.bench.metric.Benchmark;
import io.mandate.bench.metric.Metrics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * How long and how often to measure; the same for both products.
 *
 * @param benchmarks what to measure
 * @param rounds how often each product is measured; medians need at least three
 * @param coldMillis the time measured right after the start of a cluster, in the benchmark {@code cold}
 * @param clusterWarmupMillis the warm-up of a new cluster, after the benchmarks that need a cold one; may be 0
 * @param warmupMillis for every loop, before its window
 * @param windowMillis the measured time of every loop
 * @param idleMillis the time measured without load
 * @param fanoutWatchers watchers of one key
 * @param kills leaders killed in each round
 * @param residentWrites the writes after which resident memory is measured
 * @param leaderOnly whether all connections of the loops lead to the leader, instead of one to each node
 * @param clientThreads event loops of the client; on a small machine, a second one takes more from the servers than it
 *     adds
 * @param groupCounts measured numbers of groups, of {@link Metrics#GROUP_COUNTS}
 * @param profile whether to record Mandate's JVMs
 */
public record Settings(
        Set<Benchmark> benchmarks,
        int rounds,
        long coldMillis,
        long clusterWarmupMillis,
        long warmupMillis,
        long windowMillis,
        long idleMillis,
        int fanoutWatchers,
        int kills,
        int residentWrites,
        boolean leaderOnly,
        int clientThreads,
        List<Integer> groupCounts,
        boolean profile) {

    public Settings {
        benchmarks = Set.copyOf(benchmarks);
        groupCounts = List.copyOf(groupCounts);
        if (!Metrics.GROUP_COUNTS.containsAll(groupCounts)) {
            throw new IllegalArgumentException("groupCounts: " + groupCounts + ", of " + Metrics.GROUP_COUNTS);
        }
        requirePositive("rounds", rounds);
        requirePositive("coldMillis", coldMillis);
        if (clusterWarmupMillis < 0) {
            throw new IllegalArgumentException("clusterWarmupMillis: " + clusterWarmupMillis);
        }
        requirePositive("warmupMillis", warmupMillis);
        requirePositive("windowMillis", windowMillis);
        requirePositive("idleMillis", idleMillis);
        requirePositive("fanoutWatchers", fanoutWatchers);
        requirePositive("kills", kills);
        requirePositive("clientThreads", clientThreads);
    }

    /** One round of writes and reads, in which the JVM of the load generator compiles its code. */
    public Settings forLoadGeneratorWarmUp() {
        return new Settings(
                Set.of(Benchmark.START, Benchmark.CAS, Benchmark.READS),
                1,
                coldMillis,
                0,
                warmupMillis,
                windowMillis,
                idleMillis,
                fanoutWatchers,
                kills,
                residentWrites,
                leaderOnly,
                clientThreads,
                groupCounts,
                false);
    }

    public boolean wants(Benchmark benchmark) {
        return benchmarks.contains(benchmark);
    }

    /** The settings as printed in the report. */
    public Map<String, String> asFacts() {
        Map<String, String> facts = new TreeMap<>();
        facts.put("rounds", Integer.toString(rounds));
        facts.put("coldMillis", Long.toString(coldMillis));
        facts.put("clusterWarmupMillis", Long.toString(clusterWarmupMillis));
        facts.put("warmupMillis", Long.toString(warmupMillis));
        facts.put("windowMillis", Long.toString(windowMillis));
        facts.put("idleMillis", Long.toString(idleMillis));
        facts.put("fanoutWatchers", Integer.toString(fanoutWatchers));
        facts.put("killsPerRound", Integer.toString(kills));
        facts.put("residentWrites", Integer.toString(residentWrites));
        facts.put("connections", leaderOnly ? "3 to the leader" : "1 to each node");
        facts.put("clientThreads", Integer.toString(clientThreads));
        facts.put("groupCounts", groupCounts.toString());
        facts.put("profile", Boolean.toString(profile));
        return facts;
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + ": " + value);
        }
    }
}
