package io.mandate.bench.measurement;

import com.google.protobuf.ByteString;
import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Percentiles;
import io.mandate.bench.harness.Target;
import io.mandate.bench.harness.TimedPut;
import io.mandate.bench.harness.Watcher;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.verify.process.ClusterNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Puts one key through the leader repeatedly, and measures when a watcher on the leader and one on a follower receive
 * each event.
 */
public final class DelayMeasurement implements Measurement {
    private static final ByteString KEY = ByteString.copyFromUtf8("bench/delay");
    private static final int BACKGROUND_OUTSTANDING = 32;
    private static final double NANOS_PER_MILLI = 1e6;

    /** Long enough for the previous event to arrive everywhere, short enough for a few hundred puts. */
    private static final long REST_MILLIS = 20;

    private final Metrics.Delay metrics;
    private final boolean busy;

    /** @param busy whether other clients write other keys at the same time */
    public DelayMeasurement(Metrics.Delay metrics, boolean busy) {
        this.metrics = metrics;
        this.busy = busy;
    }

    @Override
    public List<Metric> metrics() {
        return metrics.all();
    }

    @Override
    public void measure(Target target) throws Exception {
        if (!busy) {
            addTo(target, observe(target));
            return;
        }
        try (Connections connections = target.connectLoops()) {
            ClosedLoop background = new ClosedLoop(LoopMeasurement.casClients(connections, BACKGROUND_OUTSTANDING));
            background.start();
            List<Delivery> deliveries = observe(target);
            Optional<String> failure = background.stop();
            if (failure.isPresent()) {
                throw new IllegalStateException("background load: " + failure.get());
            }
            addTo(target, deliveries);
        }
    }

    private static List<Delivery> observe(Target target) throws Exception {
        ClusterNode leader = target.leader();
        ClusterNode follower = target.followers().get(0);
        Arrivals atLeader = new Arrivals();
        Arrivals atFollower = new Arrivals();
        List<Delivery> deliveries = new ArrayList<>();
        try (Connections connections =
                        target.connect(List.of(leader.endpoint(), leader.endpoint(), follower.endpoint()));
                Watcher onLeader = new Watcher(connections.of(1), KEY, atLeader);
                Watcher onFollower = new Watcher(connections.of(2), KEY, atFollower)) {
            onLeader.awaitCreated();
            onFollower.awaitCreated();
            long startNanos = System.nanoTime();
            long warmNanos = TimeUnit.MILLISECONDS.toNanos(target.settings().warmupMillis());
            long endNanos =
                    warmNanos + TimeUnit.MILLISECONDS.toNanos(target.settings().windowMillis());
            while (System.nanoTime() - startNanos < endNanos) {
                TimedPut put = TimedPut.send(connections.of(0), KEY);
                Delivery delivery = new Delivery(put, atLeader.await(put.revision()), atFollower.await(put.revision()));
                if (put.sentNanos() - startNanos >= warmNanos) {
                    deliveries.add(delivery);
                }
                TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
            }
        }
        return deliveries;
    }

    private void addTo(Target target, List<Delivery> deliveries) {
        target.add(metrics.leaderFromSent(), millis(deliveries, 50, h -> h.leaderNanos - h.put.sentNanos()));
        target.add(metrics.followerFromSent(), millis(deliveries, 50, h -> h.followerNanos - h.put.sentNanos()));
        target.add(metrics.leaderFromAnswer(), millis(deliveries, 50, h -> h.leaderNanos - h.put.answeredNanos()));
        target.add(metrics.followerFromAnswer(), millis(deliveries, 50, h -> h.followerNanos - h.put.answeredNanos()));
        target.add(metrics.lagMedian(), millis(deliveries, 50, h -> h.followerNanos - h.leaderNanos));
        target.add(metrics.lagHigh(), millis(deliveries, 99, h -> h.followerNanos - h.leaderNanos));
    }

    private static double millis(List<Delivery> deliveries, double percent, ToLongFunction<Delivery> nanos) {
        return new Percentiles(deliveries.stream().mapToLong(nanos).toArray()).at(percent) / NANOS_PER_MILLI;
    }

    private record Delivery(TimedPut put, long leaderNanos, long followerNanos) {}

    /** The arrival time of each revision. An event can arrive before the answer to its put. */
    private static final class Arrivals implements Watcher.Listener {
        private final Map<Long, CompletableFuture<Long>> nanosByRevision = new ConcurrentHashMap<>();
        private final CompletableFuture<Long> broken = new CompletableFuture<>();

        @Override
        public void event(long modRevision, long nanos) {
            of(modRevision).complete(nanos);
        }

        @Override
        public void broken(String reason) {
            broken.completeExceptionally(new IllegalStateException(reason));
        }

        long await(long revision) throws Exception {
            Object nanos = CompletableFuture.anyOf(of(revision), broken).get(TimedPut.SECONDS_MAX, TimeUnit.SECONDS);
            return (Long) nanos;
        }

        private CompletableFuture<Long> of(long revision) {
            return nanosByRevision.computeIfAbsent(revision, unused -> new CompletableFuture<>());
        }
    }
}
