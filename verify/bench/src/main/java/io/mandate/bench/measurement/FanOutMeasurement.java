package io.mandate.bench.measurement;

import com.google.protobuf.ByteString;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Percentiles;
import io.mandate.bench.harness.Target;
import io.mandate.bench.harness.TimedPut;
import io.mandate.bench.harness.Watcher;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.verify.process.ProcessCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Many watchers of one key, each on a stream of its own, spread over all nodes. The client reads all events, so its own
 * time is part of the result for both products.
 */
public final class FanOutMeasurement implements Measurement {
    private static final ByteString KEY = ByteString.copyFromUtf8("bench/fan-out");

    /**
     * The watchers' connections are their own, and several: a thousand streams on one would measure HTTP/2's limits.
     */
    private static final int CONNECTIONS_PER_NODE = 4;

    private static final double NANOS_PER_MILLI = 1e6;

    @Override
    public List<Metric> metrics() {
        return List.of(Metrics.FANOUT_LAST, Metrics.FANOUT_SPREAD);
    }

    @Override
    public void measure(Target target) throws Exception {
        Deliveries deliveries = new Deliveries(target.settings().fanoutWatchers());
        List<Watcher> watchers = new ArrayList<>();
        try (Connections connections = target.connect(endpoints(target.cluster()))) {
            for (int i = 0; i < target.settings().fanoutWatchers(); i++) {
                watchers.add(new Watcher(connections.of(i), KEY, deliveries));
            }
            for (Watcher watcher : watchers) {
                watcher.awaitCreated();
            }
            measure(target, connections, deliveries);
            watchers.forEach(Watcher::close);
        }
    }

    private static void measure(Target target, Connections connections, Deliveries deliveries) throws Exception {
        List<Round> rounds = new ArrayList<>();
        long startNanos = System.nanoTime();
        long warmNanos = TimeUnit.MILLISECONDS.toNanos(target.settings().warmupMillis());
        long endNanos =
                warmNanos + TimeUnit.MILLISECONDS.toNanos(target.settings().windowMillis());
        while (System.nanoTime() - startNanos < endNanos) {
            deliveries.expectNext();
            TimedPut put = TimedPut.send(connections.of(0), KEY);
            Round round = deliveries.await(put.sentNanos());
            if (put.sentNanos() - startNanos >= warmNanos) {
                rounds.add(round);
            }
        }
        target.add(
                Metrics.FANOUT_LAST,
                median(rounds.stream().mapToLong(r -> r.lastNanos - r.sentNanos).toArray()));
        target.add(
                Metrics.FANOUT_SPREAD,
                median(rounds.stream()
                        .mapToLong(r -> r.lastNanos - r.firstNanos)
                        .toArray()));
    }

    private static double median(long[] nanos) {
        return new Percentiles(nanos).at(50) / NANOS_PER_MILLI;
    }

    private static List<String> endpoints(ProcessCluster cluster) {
        List<String> endpoints = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS_PER_NODE; i++) {
            endpoints.addAll(cluster.endpoints());
        }
        return endpoints;
    }

    private record Round(long sentNanos, long firstNanos, long lastNanos) {}

    /**
     * The events of all watchers. A round ends when as many events have arrived as there are watchers. Puts are sent
     * one at a time, so all events belong to the same one.
     */
    private static final class Deliveries implements Watcher.Listener {
        private final int size;
        private final AtomicReference<String> broken = new AtomicReference<>();
        private int received;
        private long firstNanos;
        private long lastNanos;
        private CountDownLatch allReceived = new CountDownLatch(0);

        Deliveries(int size) {
            this.size = size;
        }

        synchronized void expectNext() {
            received = 0;
            allReceived = new CountDownLatch(1);
        }

        @Override
        public synchronized void event(long modRevision, long nanos) {
            if (received++ == 0) {
                firstNanos = nanos;
            }
            if (received == size) {
                lastNanos = nanos;
                allReceived.countDown();
            }
        }

        @Override
        public synchronized void broken(String reason) {
            broken.compareAndSet(null, reason);
            allReceived.countDown();
        }

        Round await(long sentNanos) throws InterruptedException {
            CountDownLatch latch;
            synchronized (this) {
                latch = allReceived;
            }
            boolean ended = latch.await(TimedPut.SECONDS_MAX, TimeUnit.SECONDS);
            synchronized (this) {
                if (!ended || received != size || broken.get() != null) {
                    throw new IllegalStateException(
                            received + " of " + size + " watchers received the event; " + broken.get());
                }
                return new Round(sentNanos, firstNanos, lastNanos);
            }
        }
    }
}
