package io.mandate.bench.measurement;

import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.LiveHeap;
import io.mandate.bench.harness.LoadClient;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Preparation;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.verify.process.ClusterNode;
import java.util.ArrayList;
import java.util.List;

/** Measures the leader's memory before and after granting many leases; scaled to 100,000. */
public final class LeaseMemoryMeasurement implements Measurement {
    private static final double SCALE = 100_000;
    private static final int OUTSTANDING = 256;

    @Override
    public List<Metric> metrics() {
        return List.of(Metrics.LEASE_HEAP, Metrics.LEASE_RSS);
    }

    @Override
    public void measure(Target target) throws Exception {
        ClusterNode leader = target.leader();
        int leases = target.settings().leases();
        long heapBefore = LiveHeap.bytes(target.product(), leader);
        double residentBefore = ResidentMeasurement.megabytes(leader);
        try (Connections connections = target.connectLoops()) {
            List<LoadClient> clients = new ArrayList<>();
            for (int i = 0; i < OUTSTANDING; i++) {
                clients.add(new GrantClient(connections.of(i), id -> {}));
            }
            Preparation.inAll(clients, leases);
        }
        double residentGrowth = ResidentMeasurement.megabytes(leader) - residentBefore;
        double heapGrowth =
                (LiveHeap.bytes(target.product(), leader) - heapBefore) / ResidentMeasurement.BYTES_PER_MEGABYTE;
        target.add(Metrics.LEASE_HEAP, heapGrowth * SCALE / leases);
        target.add(Metrics.LEASE_RSS, residentGrowth * SCALE / leases);
    }
}
