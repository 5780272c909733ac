package io.mandate.bench.measurement;

import io.mandate.bench.harness.ClosedLoop;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import java.util.List;

/** Compare-and-swaps on nodes that have just started, without a warm-up. */
public final class ColdMeasurement implements Measurement {
    private static final int OUTSTANDING = 64;

    @Override
    public List<Metric> metrics() {
        return Metrics.COLD.all();
    }

    @Override
    public void measure(Target target) throws InterruptedException {
        try (Connections connections = target.connectLoops()) {
            ClosedLoop.run(
                            LoopMeasurement.casClients(connections, OUTSTANDING),
                            0,
                            target.settings().coldMillis(),
                            target.cpu())
                    .addTo(target.results(), target.product(), Metrics.COLD);
        }
    }
}
