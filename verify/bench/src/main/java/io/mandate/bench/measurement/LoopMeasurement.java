package io.mandate.bench.measurement;

import io.grpc.Channel;
import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.LoadClient;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Preparation;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Benchmark;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/** Unary operations in a closed loop. */
public final class LoopMeasurement implements Measurement {
    /** Each loop needs new keys, also when it runs on the same cluster again. */
    private static final AtomicLong KEY_PREFIXES = new AtomicLong();

    private final Metrics.Loop metrics;
    private final int outstanding;
    private final BiFunction<Connections, Integer, List<LoadClient>> clients;

    private LoopMeasurement(
            Metrics.Loop metrics, int outstanding, BiFunction<Connections, Integer, List<LoadClient>> clients) {
        this.metrics = metrics;
        this.outstanding = outstanding;
        this.clients = clients;
    }

    public static Measurement compareAndSwap(Metrics.Loop metrics, int outstanding) {
        return new LoopMeasurement(metrics, outstanding, LoopMeasurement::casClients);
    }

    public static Measurement reads(Metrics.Loop metrics, int outstanding) {
        return new LoopMeasurement(metrics, outstanding, LoopMeasurement::readClients);
    }

    public static Measurement grants(Metrics.Loop metrics, int outstanding) {
        return new LoopMeasurement(metrics, outstanding, LoopMeasurement::grantClients);
    }

    /** Clients with a new key each. */
    public static List<LoadClient> casClients(Connections connections, int count) {
        return casClients(connections::of, count);
    }

    /** As above, with a chosen channel for each client. */
    public static List<LoadClient> casClients(IntFunction<? extends Channel> channels, int count) {
        String prefix = "bench/" + KEY_PREFIXES.incrementAndGet() + "/";
        List<LoadClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(new CasClient(channels.apply(i), prefix + i));
        }
        return clients;
    }

    @Override
    public List<Metric> metrics() {
        return metrics.all();
    }

    @Override
    public void measure(Target target) throws InterruptedException {
        if (metrics.throughput().benchmark() == Benchmark.READS) {
            WarmUp.withReads(target, outstanding);
        }
        try (Connections connections = target.connectLoops()) {
            List<LoadClient> all = clients.apply(connections, outstanding);
            ClosedLoop.run(all, target.settings(), target.cpu()).addTo(target.results(), target.product(), metrics);
        }
    }

    /** Clients that each read a key of their own, which is written first. */
    static List<LoadClient> readClients(Connections connections, int count) {
        String prefix = "bench/" + KEY_PREFIXES.incrementAndGet() + "/";
        List<LoadClient> writers = new ArrayList<>();
        List<LoadClient> readers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            writers.add(new CasClient(connections.of(i), prefix + i));
            readers.add(new ReadClient(connections.of(i), prefix + i));
        }
        Preparation.each(writers);
        return readers;
    }

    private static List<LoadClient> grantClients(Connections connections, int count) {
        List<LoadClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(new GrantClient(connections.of(i), id -> {}));
        }
        return clients;
    }
}
