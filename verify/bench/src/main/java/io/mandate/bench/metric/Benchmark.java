package io.mandate.bench.metric;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The measurements that {@code --benchmarks} selects, in the order in which they run: a benchmark that leaves data
 * behind or kills nodes runs after those that it would affect.
 */
public enum Benchmark {
    /** Three new nodes: from the first spawn to the first acknowledged put. */
    START,
    /** Compare-and-swap in the first seconds of new nodes. */
    COLD,
    /** Resident memory of new nodes, after a fixed number of writes, and after their compaction. */
    RSS,
    /** Compare-and-swap at 1, 64 and 256 outstanding. */
    CAS,
    /** Linearizable reads. */
    READS,
    /** One key, many watchers. */
    FANOUT,
    /** Keep-alives through followers. */
    RENEW,
    /** CPU time of nodes without clients. */
    IDLE,
    /** From the resignation of a leader to the term of the next of many candidates. */
    HANDOVER,
    /** Lease grants. */
    GRANT,
    /** From the kill of the leader to a successful write. Uses a cluster of its own. */
    FAILOVER,
    /** Writes while one node after the other is restarted. Uses a cluster of its own. */
    ROLLING,
    /** Mandate with 1, 4, 16 and 64 groups, each on a cluster of its own. */
    GROUPS;

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * The benchmarks in a comma-separated list; all benchmarks for {@code all}.
     *
     * @throws IllegalArgumentException naming the valid benchmarks
     */
    public static Set<Benchmark> parse(String list) {
        if (list.equals("all")) {
            return EnumSet.allOf(Benchmark.class);
        }
        Set<Benchmark> benchmarks = EnumSet.noneOf(Benchmark.class);
        for (String id : list.split(",", -1)) {
            benchmarks.add(Arrays.stream(values())
                    .filter(benchmark -> benchmark.id().equals(id.strip()))
                    .findFirst()
                    .orElseThrow(() ->
                            new IllegalArgumentException("no benchmark '" + id.strip() + "'; there are " + ids())));
        }
        return benchmarks;
    }

    private static List<String> ids() {
        return Arrays.stream(values()).map(Benchmark::id).collect(Collectors.toList());
    }
}
