package io.mandate.bench.metric;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** All lines of the table, in order. */
public final class Metrics {
    private static final List<Metric> DECLARED = new ArrayList<>();

    public static final Loop COLD = loop(Benchmark.COLD, "CAS, 64 outstanding, just started");
    public static final Loop CAS_1 = loop(Benchmark.CAS, "CAS, 1 outstanding");
    public static final Loop CAS_64 = loop(Benchmark.CAS, "CAS, 64 outstanding");
    public static final Loop CAS_256 = loop(Benchmark.CAS, "CAS, 256 outstanding");
    public static final Loop READ_64 = loop(Benchmark.READS, "linearizable reads, 64 outstanding");
    public static final Loop GRANT_64 = loop(Benchmark.GRANT, "lease grant, 64 outstanding");
    public static final Loop RENEW = loop(Benchmark.RENEW, "renewals through followers, many streams");

    public static final Metric FANOUT_LAST =
            metric(Benchmark.FANOUT, "watch fan-out", "put sent to last told, p50", "ms");
    public static final Metric FANOUT_SPREAD =
            metric(Benchmark.FANOUT, "watch fan-out", "first to last told, p50", "ms");

    public static final Metric START = metric(Benchmark.START, "start", "spawn to first put", "s");
    public static final Metric FAILOVER = metric(Benchmark.FAILOVER, "leader killed", "until a write succeeds", "ms");
    public static final Metric FAILOVER_WORST = metric(Benchmark.FAILOVER, "leader killed", "worst of a round", "ms");
    public static final List<Metric> ROLLING = List.of(
            metric(Benchmark.ROLLING, "rolling restart", "writes before it", "/s"),
            metric(Benchmark.ROLLING, "rolling restart", "writes during it", "/s"),
            metric(Benchmark.ROLLING, "rolling restart", "writes in its worst second", "/s"),
            metric(Benchmark.ROLLING, "rolling restart", "p99 during it", "ms"),
            metric(Benchmark.ROLLING, "rolling restart", "slowest write", "ms"),
            metric(Benchmark.ROLLING, "rolling restart", "failed requests", ""));
    public static final Metric IDLE_CPU = metric(Benchmark.IDLE, "idle", "CPU per node, of one core", "%");
    public static final Metric RSS_STARTED = metric(Benchmark.RSS, "just started", "resident, mean node", "MB");
    public static final Metric RSS_WRITTEN = metric(Benchmark.RSS, "after equal writes", "resident, mean node", "MB");
    public static final Metric RSS_COMPACTED =
            metric(Benchmark.RSS, "after their compaction", "resident, mean node", "MB");

    private static final String HANDOVER = "hand-over, 128 candidates";
    public static final Metric HANDOVER_MEDIAN =
            metric(Benchmark.HANDOVER, HANDOVER, "resigned to next leads, p50", "ms");
    public static final Metric HANDOVER_HIGH =
            metric(Benchmark.HANDOVER, HANDOVER, "resigned to next leads, p99", "ms");

    /** The numbers of groups that can be measured. */
    public static final List<Integer> GROUP_COUNTS = List.of(1, 4, 16, 64);

    /** The number of groups that is compared with a single one. */
    public static final int COMPARED_GROUPS = 16;

    public static final Map<Integer, Groups> GROUPS = GROUP_COUNTS.stream()
            .collect(Collectors.toMap(count -> count, Metrics::groups, (one, other) -> one, TreeMap::new));
    private static final String COMPARED = COMPARED_GROUPS + " groups against 1";
    public static final Metric GROUPS_THROUGHPUT =
            metric(Benchmark.GROUPS, COMPARED, "throughput of 1 over that of 16", "x");
    public static final Metric GROUPS_RESIDENT = metric(Benchmark.GROUPS, COMPARED, "resident", "x");
    public static final Metric GROUPS_IDLE = metric(Benchmark.GROUPS, COMPARED, "idle CPU", "x");

    public static final List<Metric> ALL = List.copyOf(DECLARED);

    private Metrics() {}

    /** The lines of one closed loop. */
    public record Loop(Metric throughput, Metric p50, Metric p99, Metric serverCpu, Metric clientCpu, Metric switches) {
        public List<Metric> all() {
            return List.of(throughput, p50, p99, serverCpu, clientCpu, switches);
        }
    }

    /** The lines of one number of groups. */
    public record Groups(
            Metric start,
            Metric throughput,
            Metric p99,
            Metric serverCpu,
            Metric idleCpu,
            Metric resident,
            Metric threads,
            Metric recovery) {
        public List<Metric> all() {
            return List.of(start, throughput, p99, serverCpu, idleCpu, resident, threads, recovery);
        }
    }

    private static Groups groups(int count) {
        String work = count == 1 ? "1 group" : count + " groups";
        return new Groups(
                metric(Benchmark.GROUPS, work, "spawn to a put in every group", "s"),
                metric(Benchmark.GROUPS, work, "CAS, 256 outstanding in all, throughput", "/s"),
                metric(Benchmark.GROUPS, work, "CAS, 256 outstanding in all, p99", "ms"),
                metric(Benchmark.GROUPS, work, "CAS, 256 outstanding in all, servers' CPU per 1000", "s"),
                metric(Benchmark.GROUPS, work, "idle CPU per node, of one core", "%"),
                metric(Benchmark.GROUPS, work, "resident after load, mean node", "MB"),
                metric(Benchmark.GROUPS, work, "threads, mean node", ""),
                metric(Benchmark.GROUPS, work, "node killed to a put in every group", "ms"));
    }

    private static Loop loop(Benchmark row, String work) {
        return new Loop(
                metric(row, work, "throughput", "/s"),
                metric(row, work, "p50", "ms"),
                metric(row, work, "p99", "ms"),
                metric(row, work, "servers' CPU per 1000", "s"),
                metric(row, work, "client's CPU per 1000", "s"),
                metric(row, work, "servers' context switches each", ""));
    }

    private static Metric metric(Benchmark row, String work, String quantity, String unit) {
        Metric metric = new Metric(row, work, quantity, unit);
        DECLARED.add(metric);
        return metric;
    }
}
