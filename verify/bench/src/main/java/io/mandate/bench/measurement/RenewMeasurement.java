package io.mandate.bench.measurement;

import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.KeepAliveStream;
import io.mandate.bench.harness.LoadClient;
import io.mandate.bench.harness.LoopResult;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Preparation;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.verify.process.ClusterNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Keep-alives through the followers, with a fixed number in flight. */
public final class RenewMeasurement implements Measurement {
    private static final int OUTSTANDING = 256;
    private static final int LEASES_PER_SLOT = 4;

    /** One stream for every four renewals in flight. */
    private static final int STREAMS = 64;

    @Override
    public List<Metric> metrics() {
        return Metrics.RENEW.all();
    }

    @Override
    public void measure(Target target) throws InterruptedException {
        List<String> endpoints =
                target.followers().stream().map(ClusterNode::endpoint).toList();
        try (Connections connections = target.connect(endpoints)) {
            long[] leases = grant(connections, OUTSTANDING * LEASES_PER_SLOT);
            List<KeepAliveStream> open = new ArrayList<>();
            for (int i = 0; i < STREAMS; i++) {
                open.add(new KeepAliveStream(connections.of(i)));
            }
            List<LoadClient> clients = new ArrayList<>();
            for (int i = 0; i < OUTSTANDING; i++) {
                long[] own = Arrays.copyOfRange(leases, i * LEASES_PER_SLOT, (i + 1) * LEASES_PER_SLOT);
                clients.add(open.get(i % STREAMS).client(own));
            }
            LoopResult measured = ClosedLoop.run(clients, target.settings(), target.cpu());
            open.forEach(KeepAliveStream::close);
            measured.addTo(target.results(), target.product(), Metrics.RENEW);
        }
    }

    private static long[] grant(Connections connections, int count) {
        ConcurrentLinkedQueue<Long> granted = new ConcurrentLinkedQueue<>();
        List<LoadClient> clients = new ArrayList<>();
        for (int i = 0; i < OUTSTANDING; i++) {
            clients.add(new GrantClient(connections.of(i), granted::add));
        }
        Preparation.inAll(clients, count);
        return granted.stream().mapToLong(Long::longValue).toArray();
    }
}
