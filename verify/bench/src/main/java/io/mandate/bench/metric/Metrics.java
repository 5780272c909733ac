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
    public static final Loop RENEW_ONE_LEADER = loop(Row.RENEW, "renewals at the leader, one stream");
    public static final Loop RENEW_MANY_LEADER = loop(Row.RENEW, "renewals at the leader, many streams");
    public static final Loop RENEW_ONE_FOLLOWER = loop(Row.RENEW, "renewals through a follower, one stream");
    public static final Loop RENEW_MANY_FOLLOWERS = loop(Row.RENEW, "renewals through followers, many streams");

    public static final Delay DELAY_IDLE = delay("event delay, idle");
    public static final Delay DELAY_BUSY = delay("event delay, busy");

    public static final Metric FANOUT_LAST = metric(Row.FANOUT, "watch fan-out", "put sent to last told, p50", "ms");
    public static final Metric FANOUT_SPREAD = metric(Row.FANOUT, "watch fan-out", "first to last told, p50", "ms");

    public static final Metric START = metric(Row.START, "start", "spawn to first put", "s");
    public static final Metric FAILOVER = metric(Row.FAILOVER, "leader killed", "until a write succeeds", "ms");
    public static final Metric FAILOVER_WORST = metric(Row.FAILOVER, "leader killed", "worst of a round", "ms");
    public static final Metric IDLE_CPU = metric(Row.IDLE, "idle", "CPU per node, of one core", "%");
    public static final Metric RSS_STARTED = metric(Row.RSS, "just started", "resident, mean node", "MB");
    public static final Metric RSS_WRITTEN = metric(Row.RSS, "after equal writes", "resident, mean node", "MB");
    public static final Metric RSS_COMPACTED = metric(Row.RSS, "after their compaction", "resident, mean node", "MB");
    public static final Metric LEASE_HEAP = metric(Row.LEASES, "100,000 leases", "live heap, leader", "MB");
    public static final Metric LEASE_RSS = metric(Row.LEASES, "100,000 leases", "resident growth, leader", "MB");

    private static final String HANDOVER = "hand-over, 128 candidates";
    public static final Metric HANDOVER_MEDIAN = metric(Row.HANDOVER, HANDOVER, "resigned to next leads, p50", "ms");
    public static final Metric HANDOVER_HIGH = metric(Row.HANDOVER, HANDOVER, "resigned to next leads, p99", "ms");
    public static final Metric TAKEOVER = metric(Row.TAKEOVER, "holder dead", "lease's end to next leads", "ms");
    public static final Metric TAKEOVER_WORST = metric(Row.TAKEOVER, "holder dead", "worst of a round", "ms");
    private static final String THOUSAND = "1,000 elections in one JVM";
    public static final Metric ELECTIONS_LED = metric(Row.ELECTIONS, THOUSAND, "until all are led", "s");
    public static final Metric ELECTIONS_LEASES = metric(Row.ELECTIONS, THOUSAND, "leases", "");
    public static final Metric ELECTIONS_THREADS = metric(Row.ELECTIONS, THOUSAND, "threads more", "");
    public static final Metric ELECTIONS_LEFT = metric(Row.ELECTIONS, THOUSAND, "until all are released", "s");
    private static final String PARTITIONED = "2,000 partitions, 10 processes";
    public static final Metric PARTITIONS_OWNED =
            metric(Row.PARTITIONS, PARTITIONED, "first spawn to all are owned", "s");
    public static final Metric PARTITIONS_OWNED_REQUESTS =
            metric(Row.PARTITIONS, PARTITIONED, "requests until all are owned", "");
    public static final Metric PARTITIONS_AGAIN =
            metric(Row.PARTITIONS, PARTITIONED, "one killed to all are owned again", "s");
    public static final Metric PARTITIONS_AGAIN_REQUESTS =
            metric(Row.PARTITIONS, PARTITIONED, "requests until all are owned again", "");
    public static final Metric PARTITIONS_MOVED =
            metric(Row.PARTITIONS, PARTITIONED, "moved, as a part of what the dead one owned", "");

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

    /** The lines of one measurement of event delays. */
    public record Delay(
            Metric leaderFromSent,
            Metric followerFromSent,
            Metric leaderFromAnswer,
            Metric followerFromAnswer,
            Metric lagMedian,
            Metric lagHigh) {
        public List<Metric> all() {
            return List.of(leaderFromSent, followerFromSent, leaderFromAnswer, followerFromAnswer, lagMedian, lagHigh);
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

    private static Delay delay(String work) {
        return new Delay(
                metric(Row.WATCH, work, "put sent to leader's event, p50", "ms"),
                metric(Row.WATCH, work, "put sent to follower's event, p50", "ms"),
                metric(Row.WATCH, work, "put answered to leader's event, p50", "ms"),
                metric(Row.WATCH, work, "put answered to follower's event, p50", "ms"),
                metric(Row.WATCH, work, "follower after leader, p50", "ms"),
                metric(Row.WATCH, work, "follower after leader, p99", "ms"));
    }

    private static Metric metric(Row row, String work, String quantity, String unit) {
        Metric metric = new Metric(row, work, quantity, unit);
        DECLARED.add(metric);
        return metric;
    }
}
