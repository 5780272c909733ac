package io.mandate.bench.metric;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** All lines of the table, in order. */
public final class Metrics {
    private static final List<Metric> DECLARED = new ArrayList<>();

    public static final Loop COLD = loop(Row.COLD, "CAS, 64 outstanding, just started");
    public static final Loop CAS_1 = loop(Row.CAS, "CAS, 1 outstanding");
    public static final Loop CAS_64 = loop(Row.CAS, "CAS, 64 outstanding");
    public static final Loop CAS_256 = loop(Row.CAS, "CAS, 256 outstanding");
    public static final Loop READ_64 = loop(Row.READS, "linearizable reads, 64 outstanding");
    public static final Loop GRANT_64 = loop(Row.GRANT, "lease grant, 64 outstanding");
    public static final Loop RENEW = loop(Row.RENEW, "renewals through followers, many streams");


    public static final Metric FANOUT_LAST = metric(Row.FANOUT, "watch fan-out", "put sent to last told, p50", "ms");
    public static final Metric FANOUT_SPREAD = metric(Row.FANOUT, "watch fan-out", "first to last told, p50", "ms");

    public static final Metric START = metric(Row.START, "start", "spawn to first put", "s");
    public static final Metric FAILOVER = metric(Row.FAILOVER, "leader killed", "until a write succeeds", "ms");
    public static final Metric FAILOVER_WORST = metric(Row.FAILOVER, "leader killed", "worst of a round", "ms");
    public static final Metric IDLE_CPU = metric(Row.IDLE, "idle", "CPU per node, of one core", "%");
    public static final Metric RSS_STARTED = metric(Row.RSS, "just started", "resident, mean node", "MB");
    public static final Metric RSS_WRITTEN = metric(Row.RSS, "after equal writes", "resident, mean node", "MB");
    public static final Metric RSS_COMPACTED = metric(Row.RSS, "after their compaction", "resident, mean node", "MB");

    private static final String HANDOVER = "hand-over, 128 candidates";
    public static final Metric HANDOVER_MEDIAN = metric(Row.HANDOVER, HANDOVER, "resigned to next leads, p50", "ms");
    public static final Metric HANDOVER_HIGH = metric(Row.HANDOVER, HANDOVER, "resigned to next leads, p99", "ms");

    /** The numbers of groups that can be measured. */
    public static final List<Integer> GROUP_COUNTS = List.of(1, 4, 16, 64);

    /** The number of groups that is compared with a single one. */
    public static final int COMPARED_GROUPS = 16;

    public static final Map<Integer, Groups> GROUPS = GROUP_COUNTS.stream()
            .collect(Collectors.toMap(count -> count, Metrics::groups, (one, other) -> one, TreeMap::new));
    private static final String COMPARED = COMPARED_GROUPS + " groups against 1";
    public static final Metric GROUPS_THROUGHPUT = metric(Row.GROUPS, COMPARED, "throughput of 1 over that of 16", "x");
    public static final Metric GROUPS_RESIDENT = metric(Row.GROUPS, COMPARED, "resident", "x");
    public static final Metric GROUPS_IDLE = metric(Row.GROUPS, COMPARED, "idle CPU", "x");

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
                metric(Row.GROUPS, work, "spawn to a put in every group", "s"),
                metric(Row.GROUPS, work, "CAS, 256 outstanding in all, throughput", "/s"),
                metric(Row.GROUPS, work, "CAS, 256 outstanding in all, p99", "ms"),
                metric(Row.GROUPS, work, "CAS, 256 outstanding in all, servers' CPU per 1000", "s"),
                metric(Row.GROUPS, work, "idle CPU per node, of one core", "%"),
                metric(Row.GROUPS, work, "resident after load, mean node", "MB"),
                metric(Row.GROUPS, work, "threads, mean node", ""),
                metric(Row.GROUPS, work, "node killed to a put in every group", "ms"));
    }

    private static Loop loop(Row row, String work) {
        return new Loop(
                metric(row, work, "throughput", "/s"),
                metric(row, work, "p50", "ms"),
                metric(row, work, "p99", "ms"),
                metric(row, work, "servers' CPU per 1000", "s"),
                metric(row, work, "client's CPU per 1000", "s"),
                metric(row, work, "servers' context switches each", ""));
    }

    private static Metric metric(Row row, String work, String quantity, String unit) {
        Metric metric = new Metric(row, work, quantity, unit);
        DECLARED.add(metric);
        return metric;
    }
}
