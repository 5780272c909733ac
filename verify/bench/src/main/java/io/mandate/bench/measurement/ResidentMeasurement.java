package io.mandate.bench.measurement;

import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.verify.process.ClusterNode;
import java.util.List;

/** Present resident memory, after the load of earlier rows. */
public final class ResidentMeasurement implements Measurement {
    static final double BYTES_PER_MEGABYTE = 1e6;

    @Override
    public List<Metric> metrics() {
        return List.of(Metrics.RSS_LEADER, Metrics.RSS_FOLLOWER);
    }

    @Override
    public void measure(Target target) {
        target.add(Metrics.RSS_LEADER, megabytes(target.leader()));
        target.add(
                Metrics.RSS_FOLLOWER,
                target.followers().stream()
                        .mapToDouble(ResidentMeasurement::megabytes)
                        .average()
                        .orElseThrow());
    }

    public static double megabytes(ClusterNode node) {
        return node.process().residentBytes() / BYTES_PER_MEGABYTE;
    }
}
