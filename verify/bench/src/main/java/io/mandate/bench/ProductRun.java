package io.mandate.bench;

import io.grpc.Status;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.FirstWrite;
import io.mandate.bench.harness.HotMethods;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Settings;
import io.mandate.bench.harness.Target;
import io.mandate.bench.measurement.ColdMeasurement;
import io.mandate.bench.measurement.FailoverMeasurement;
import io.mandate.bench.measurement.FanOutMeasurement;
import io.mandate.bench.measurement.HandOverMeasurement;
import io.mandate.bench.measurement.IdleMeasurement;
import io.mandate.bench.measurement.LoopMeasurement;
import io.mandate.bench.measurement.RenewMeasurement;
import io.mandate.bench.measurement.ResidentMeasurement;
import io.mandate.bench.measurement.RollingRestart;
import io.mandate.bench.measurement.WarmUp;
import io.mandate.bench.metric.Benchmark;
import io.mandate.bench.metric.Metrics;
import io.mandate.bench.metric.Product;
import io.mandate.bench.metric.Results;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Measures one product once, on new clusters: one for most benchmarks, and one for each benchmark that would disturb
 * others.
 */
final class ProductRun {
    /** A relative path: each node runs in its own directory, and Java 17 cannot put the process id into the name. */
    static final String RECORDING_FILE = "profile.jfr";

    private static final Duration START_DEADLINE = Duration.ofSeconds(60);
    private static final int NODES = 3;
    private static final double NANOS_PER_SECOND = 1e9;

    private final Product product;
    private final ServerBinary binary;
    private final Path directory;
    private final Settings settings;
    private final Results results;
    private final Progress progress;

    /** Prints progress for the user who waits. */
    interface Progress {
        void say(String line);
    }

    ProductRun(
            Product product,
            ServerBinary binary,
            Path directory,
            Settings settings,
            Results results,
            Progress progress) {
        this.product = product;
        this.binary = binary;
        this.directory = directory;
        this.settings = settings;
        this.results = results;
        this.progress = progress;
    }

    void run() throws InterruptedException {
        List<Measurement> warm = warmMeasurements();
        List<Measurement> cold = coldMeasurements();
        if (!warm.isEmpty() || !cold.isEmpty() || settings.wants(Benchmark.START)) {
            onFreshCluster(cold, warm);
        }
        if (settings.wants(Benchmark.FAILOVER)) {
            onFreshCluster(List.of(), List.of(new FailoverMeasurement()));
        }
        if (settings.wants(Benchmark.ROLLING)) {
            onFreshCluster(List.of(), List.of(new RollingRestart()));
        }
        if (settings.wants(Benchmark.GROUPS) && product == Product.MANDATE) {
            new GroupsRun(binary, directory, settings, results, progress).run();
        }
    }

    /** Starts a cluster, and warms it up between the cold measurements and the others. */
    private void onFreshCluster(List<Measurement> cold, List<Measurement> measurements) throws InterruptedException {
        try (ProcessCluster cluster = ProcessCluster.of(binary, NODES, directory)) {
            Target target = new Target(product, cluster, settings, results);
            try {
                start(target);
            } catch (IllegalStateException e) {
                progress.say(String.valueOf(e.getMessage()));
                results.addCrash();
                Stream.of(cold, measurements)
                        .flatMap(List::stream)
                        .forEach(measurement -> voidAll(measurement, "the cluster did not start"));
                return;
            }
            for (Measurement measurement : cold) {
                measure(measurement, target);
            }
            warmUp(target, measurements);
            for (Measurement measurement : measurements) {
                measure(measurement, target);
            }
            if (settings.profile() && product == Product.MANDATE) {
                sayProfiles(cluster);
            }
        }
    }

    /** A JVM writes its recording when it stops in order, into the directory in which the node was started. */
    private void sayProfiles(ProcessCluster cluster) {
        ClusterNode leader = cluster.node(cluster.awaitLeader());
        cluster.stopAll();
        for (ClusterNode node : cluster.nodes()) {
            Path recording = node.dataDirectory().resolveSibling(RECORDING_FILE);
            if (Files.exists(recording)) {
                String role = node == leader ? "the leader at the end" : "a follower at the end";
                progress.say("hottest methods of " + node.name() + ", " + role + ": "
                        + HotMethods.of(recording).render());
            }
        }
    }

    private void start(Target target) throws InterruptedException {
        ProcessCluster cluster = target.cluster();
        try (Connections connections = target.connect(cluster.endpoints())) {
            long spawnedNanos = System.nanoTime();
            cluster.nodes().forEach(ClusterNode::launch);
            OptionalLong writtenNanos = FirstWrite.await(
                    connections.all(),
                    START_DEADLINE,
                    () -> cluster.nodes().stream().allMatch(ClusterNode::isRunning));
            if (settings.wants(Benchmark.START)) {
                if (writtenNanos.isPresent()) {
                    target.add(Metrics.START, (writtenNanos.getAsLong() - spawnedNanos) / NANOS_PER_SECOND);
                } else {
                    target.addVoid(Metrics.START, "no write succeeded");
                }
            }
        }
        cluster.nodes().forEach(node -> node.awaitReady(START_DEADLINE));
    }

    private void warmUp(Target target, List<Measurement> measurements) throws InterruptedException {
        if (settings.clusterWarmupMillis() > 0 && !measurements.isEmpty()) {
            progress.say(product.title() + ": warm-up");
            if (measurements.stream()
                    .anyMatch(each -> each instanceof LoopMeasurement || each instanceof RollingRestart)) {
                WarmUp.fully(target);
            } else {
                WarmUp.briefly(target);
            }
        }
    }

    private void measure(Measurement measurement, Target target) throws InterruptedException {
        progress.say(product.title() + ": " + measurement.metrics().get(0).work());
        try {
            measurement.measure(target);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            progress.say(e.toString());
            if (!(e instanceof TimeoutException) && Status.fromThrowable(e).getCode() == Status.Code.UNKNOWN) {
                results.addCrash();
            }
            voidAll(measurement, e.toString().lines().findFirst().orElse(""));
        }
    }

    private void voidAll(Measurement measurement, String reason) {
        measurement.metrics().forEach(metric -> results.addVoid(product, metric, reason));
    }

    private List<Measurement> coldMeasurements() {
        List<Measurement> measurements = new ArrayList<>();
        if (settings.wants(Benchmark.COLD)) {
            measurements.add(new ColdMeasurement());
        }
        if (settings.wants(Benchmark.RSS)) {
            measurements.add(0, ResidentMeasurement.OF_NEW_NODES);
            measurements.add(ResidentMeasurement.AFTER_EQUAL_WORK);
        }
        return measurements;
    }

    private List<Measurement> warmMeasurements() {
        List<Measurement> measurements = new ArrayList<>();
        for (Benchmark benchmark : Benchmark.values()) {
            if (settings.wants(benchmark)) {
                measurements.addAll(measurementsOf(benchmark));
            }
        }
        return measurements;
    }

    private static List<Measurement> measurementsOf(Benchmark benchmark) {
        return switch (benchmark) {
            case START, COLD, RSS, FAILOVER, ROLLING, GROUPS -> List.of();
            case CAS ->
                List.of(
                        LoopMeasurement.compareAndSwap(Metrics.CAS_1, 1),
                        LoopMeasurement.compareAndSwap(Metrics.CAS_64, 64),
                        LoopMeasurement.compareAndSwap(Metrics.CAS_256, 256));
            case READS -> List.of(LoopMeasurement.reads(Metrics.READ_64, 64));
            case FANOUT -> List.of(new FanOutMeasurement());
            case RENEW -> List.of(new RenewMeasurement());
            case IDLE -> List.of(new IdleMeasurement());
            case GRANT -> List.of(LoopMeasurement.grants(Metrics.GRANT_64, 64));
            case HANDOVER -> List.of(new HandOverMeasurement());
        };
    }
}
