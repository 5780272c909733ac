package io.mandate.bench;

import io.grpc.Channel;
import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.CpuMeter;
import io.mandate.bench.harness.EveryGroup;
import io.mandate.bench.harness.LoopResult;
import io.mandate.bench.harness.Settings;
import io.mandate.bench.measurement.IdleMeasurement;
import io.mandate.bench.measurement.LoopMeasurement;
import io.mandate.bench.measurement.ResidentMeasurement;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.bench.metric.Product;
import io.mandate.bench.metric.Results;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Measures Mandate under the same load with different numbers of groups, each on a new cluster. etcd has no groups, so
 * there is nothing to compare with.
 */
final class GroupsRun {
    private static final Duration START_DEADLINE = Duration.ofSeconds(60);
    private static final Duration RECOVERY_DEADLINE = Duration.ofSeconds(30);
    private static final int NODES = 3;

    /** Operations in flight, over all groups. */
    private static final int OUTSTANDING = 256;

    /** After a start, leaders move to their planned nodes within a few seconds, one after the other. */
    private static final long PLACING_MILLIS = 12_000;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double PERCENT = 100;

    private final ServerBinary binary;
    private final Path directory;
    private final Settings settings;
    private final Results results;
    private final ProductRun.Progress progress;

    GroupsRun(ServerBinary binary, Path directory, Settings settings, Results results, ProductRun.Progress progress) {
        this.binary = binary;
        this.directory = directory;
        this.settings = settings;
        this.results = results;
        this.progress = progress;
    }

    void run() throws InterruptedException {
        Map<Integer, Figures> figures = new TreeMap<>();
        for (int groups : settings.groupCounts()) {
            progress.say(Product.MANDATE.title() + ": " + groups + " groups");
            Metrics.Groups metrics = Objects.requireNonNull(Metrics.GROUPS.get(groups));
            try {
                figures.put(groups, onFreshCluster(groups, metrics));
            } catch (IllegalStateException failed) {
                progress.say(failed.toString());
                String reason = failed.toString().lines().findFirst().orElse("");
                metrics.all().forEach(metric -> results.addVoid(Product.MANDATE, metric, reason));
            }
        }
        Figures one = figures.get(1);
        Figures many = figures.get(Metrics.COMPARED_GROUPS);
        if (one != null && many != null) {
            add(Metrics.GROUPS_THROUGHPUT, one.perSecond / many.perSecond);
            add(Metrics.GROUPS_IDLE, many.idlePercent / one.idlePercent);
            add(Metrics.GROUPS_RESIDENT, many.residentMegabytes / one.residentMegabytes);
        }
    }

    private void add(Metric metric, double value) {
        results.add(Product.MANDATE, metric, value);
    }

    private record Figures(double perSecond, double idlePercent, double residentMegabytes) {}

    private Figures onFreshCluster(int groups, Metrics.Groups metrics) throws InterruptedException {
        try (ProcessCluster cluster =
                ProcessCluster.of(binary, NODES, directory, "--groups", Integer.toString(groups))) {
            start(cluster, groups, metrics);
            if (settings.clusterWarmupMillis() > 0) {
                TimeUnit.MILLISECONDS.sleep(PLACING_MILLIS);
                load(cluster, groups, 0, settings.clusterWarmupMillis());
            }
            LoopResult measured = load(cluster, groups, settings.warmupMillis(), settings.windowMillis());
            results.addOthersCores(measured.othersCores());
            if (measured.failure().isPresent()) {
                List.of(metrics.throughput(), metrics.p99(), metrics.serverCpu())
                        .forEach(metric -> results.addVoid(
                                Product.MANDATE, metric, measured.failure().get()));
            } else {
                add(metrics.throughput(), measured.perSecond());
                add(metrics.p99(), measured.p99Millis());
                add(metrics.serverCpu(), measured.serverCpuPerThousand());
            }
            double resident = mean(cluster, ResidentMeasurement::megabytes);
            add(metrics.resident(), resident);
            double idlePercent = idlePercent(cluster);
            add(metrics.idleCpu(), idlePercent);
            add(metrics.threads(), mean(cluster, node -> node.process().threads()));
            for (int kill = 0; kill < settings.kills(); kill++) {
                if (kill > 0 && settings.clusterWarmupMillis() > 0) {
                    TimeUnit.MILLISECONDS.sleep(PLACING_MILLIS); // so that the next victim leads its share
                }
                add(metrics.recovery(), killLeader(cluster, groups));
            }
            return new Figures(measured.perSecond(), idlePercent, resident);
        }
    }

    private void start(ProcessCluster cluster, int groups, Metrics.Groups metrics) throws InterruptedException {
        long spawnedNanos = System.nanoTime();
        cluster.nodes().forEach(ClusterNode::launch);
        long servedNanos = EveryGroup.awaitServed(cluster.nodes(), groups, START_DEADLINE);
        add(metrics.start(), (servedNanos - spawnedNanos) / NANOS_PER_SECOND);
        cluster.nodes().forEach(node -> node.awaitReady(START_DEADLINE));
    }

    private LoopResult load(ProcessCluster cluster, int groups, long warmupMillis, long windowMillis)
            throws InterruptedException {
        try (Connections connections = new Connections(cluster, cluster.endpoints(), settings.clientThreads())) {
            return ClosedLoop.run(
                    LoopMeasurement.casClients(client -> channel(connections, client, groups), OUTSTANDING),
                    warmupMillis,
                    windowMillis,
                    new CpuMeter(cluster));
        }
    }

    private static Channel channel(Connections connections, int client, int groups) {
        return EveryGroup.toGroup(connections.of(client), client % groups);
    }

    private double idlePercent(ProcessCluster cluster) throws InterruptedException {
        CpuMeter cpu = new CpuMeter(cluster);
        TimeUnit.MILLISECONDS.sleep(Math.min(IdleMeasurement.REST_MILLIS, settings.idleMillis()));
        CpuMeter.Reading before = cpu.read();
        TimeUnit.MILLISECONDS.sleep(settings.idleMillis());
        double seconds = cpu.read().minus(before).servers();
        return PERCENT * seconds / (settings.idleMillis() / 1_000.0) / NODES;
    }

    private static double mean(ProcessCluster cluster, ToDoubleFunction<ClusterNode> figure) {
        return cluster.nodes().stream().mapToDouble(figure).average().orElseThrow();
    }

    /** Kills the first group's leader, and returns the time until every group has acknowledged a later write. */
    private double killLeader(ProcessCluster cluster, int groups) throws InterruptedException {
        int victim = cluster.awaitLeader();
        List<ClusterNode> survivors = new ArrayList<>(cluster.nodes());
        survivors.remove(victim);
        EveryGroup.awaitServed(survivors, groups, RECOVERY_DEADLINE);
        long killedNanos = System.nanoTime();
        cluster.node(victim).kill9();
        long servedNanos = EveryGroup.awaitServed(survivors, groups, RECOVERY_DEADLINE);
        cluster.restart(victim);
        return (servedNanos - killedNanos) / NANOS_PER_MILLI;
    }
}
