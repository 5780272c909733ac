package io.mandate.bench.measurement;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.LoadClient;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.PutResponse;
import io.mandate.verify.process.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Writes without a pause while the nodes are restarted as the manual says: by SIGTERM, the leader last. As with etcd's
 * own client, each request goes to the next node that has a working connection. A failed request is counted, and
 * repeated at once.
 */
public final class RollingRestart implements Measurement {
    private static final int OUTSTANDING = 64;
    private static final int TICKS_PER_SECOND = 10;
    private static final Duration BEFORE = Duration.ofSeconds(3);

    /** How long a node serves before the next one stops. */
    private static final Duration REST = Duration.ofSeconds(5);

    private final LongAdder written = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Histogram latencies = new ConcurrentHistogram(3);
    private final AtomicInteger turn = new AtomicInteger();

    @Override
    public List<Metric> metrics() {
        return Metrics.ROLLING;
    }

    @Override
    public void measure(Target target) throws InterruptedException {
        ProcessCluster cluster = target.cluster();
        try (Connections connections = target.connect(cluster.endpoints())) {
            ClosedLoop loop = new ClosedLoop(IntStream.range(0, OUTSTANDING)
                    .mapToObj(client -> (LoadClient) done -> put(connections, client, System.nanoTime(), done))
                    .toList());
            loop.start();
            Thread.sleep(BEFORE);
            double before = (double) written.sumThenReset() / BEFORE.toSeconds();
            latencies.reset();
            List<Long> totals = totalsDuring(CompletableFuture.runAsync(() -> restartAll(cluster, connections)));
            loop.stop().ifPresent(reason -> {
                throw new IllegalStateException(reason);
            });
            List<Double> figures = List.of(
                    before,
                    (double) totals.getLast() * TICKS_PER_SECOND / totals.size(),
                    IntStream.range(TICKS_PER_SECOND, totals.size())
                            .mapToDouble(tick -> (double) (totals.get(tick) - totals.get(tick - TICKS_PER_SECOND)))
                            .min()
                            .orElseThrow(),
                    latencies.getValueAtPercentile(99) / 1e6,
                    latencies.getMaxValue() / 1e6,
                    failed.doubleValue());
            for (int i = 0; i < figures.size(); i++) {
                target.add(Metrics.ROLLING.get(i), figures.get(i));
            }
        }
    }

    private List<Long> totalsDuring(CompletableFuture<Void> restarts) throws InterruptedException {
        List<Long> totals = new ArrayList<>();
        long beganNanos = System.nanoTime();
        while (!restarts.isDone()) {
            long dueNanos = beganNanos + (totals.size() + 1L) * TimeUnit.SECONDS.toNanos(1) / TICKS_PER_SECOND;
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            totals.add(written.sum());
        }
        restarts.join();
        return totals;
    }

    private static void restartAll(ProcessCluster cluster, Connections connections) {
        int leader = cluster.awaitLeader();
        for (int step = 1; step <= cluster.size(); step++) {
            int node = (leader + step) % cluster.size();
            cluster.node(node).stop(ProcessCluster.STOP_TIMEOUT);
            cluster.restart(node);
            connections.of(node).resetConnectBackoff();
            Uninterruptibles.sleepUninterruptibly(REST.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void put(Connections connections, int client, long firstNanos, LoadClient.Callback done) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("bench/rolling/" + client))
                .setValue(ByteString.copyFrom(new byte[100]))
                .build();
        KVGrpc.newStub(next(connections)).put(request, new StreamObserver<>() {
            @Override
            public void onNext(PutResponse answer) {}

            @Override
            public void onError(Throwable error) {
                failed.increment();
                put(connections, client, firstNanos, done);
            }

            @Override
            public void onCompleted() {
                written.increment();
                latencies.recordValue(System.nanoTime() - firstNanos);
                done.succeeded();
            }
        });
    }

    private ManagedChannel next(Connections connections) {
        ManagedChannel channel = connections.of(turn.getAndIncrement());
        for (int tried = 0; tried < OUTSTANDING && channel.getState(true) != ConnectivityState.READY; tried++) {
            channel = connections.of(turn.getAndIncrement());
        }
        return channel;
    }
}
