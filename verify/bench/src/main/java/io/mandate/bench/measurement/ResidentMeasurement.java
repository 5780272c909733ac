package io.mandate.bench.measurement;

import com.google.protobuf.ByteString;
import io.mandate.bench.harness.Connections;
import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Preparation;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.verify.process.ClusterNode;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The mean resident memory of the nodes. A faster product would have more history, so the writes are counted. */
public enum ResidentMeasurement implements Measurement {
    /** Before any load. */
    OF_NEW_NODES {
        @Override
        public List<Metric> metrics() {
            return List.of(Metrics.RSS_STARTED);
        }

        @Override
        public void measure(Target target) {
            add(target, Metrics.RSS_STARTED);
        }
    },

    /** Writes until the store has a given revision, and then compacts all history. */
    AFTER_EQUAL_WORK {
        @Override
        public List<Metric> metrics() {
            return List.of(Metrics.RSS_WRITTEN, Metrics.RSS_COMPACTED);
        }

        @Override
        public void measure(Target target) throws InterruptedException {
            try (Connections connections = target.connectLoops()) {
                KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connections.of(0));
                long writes = target.settings().residentWrites() - revision(kv);
                if (writes < 0) {
                    metrics().forEach(metric -> target.addVoid(metric, "the benchmark cold has written too much"));
                    return;
                }
                Preparation.inAll(LoopMeasurement.casClients(connections, OUTSTANDING), writes);
                add(target, Metrics.RSS_WRITTEN);
                long compacted = revision(kv);
                var _ = kv.withDeadlineAfter(1, TimeUnit.MINUTES)
                        .compact(CompactionRequest.newBuilder()
                                .setRevision(compacted)
                                .setPhysical(true)
                                .build());
            }
            TimeUnit.MILLISECONDS.sleep(Math.min(REST_MILLIS, target.settings().idleMillis()));
            add(target, Metrics.RSS_COMPACTED);
        }
    };

    private static final double BYTES_PER_MEGABYTE = 1e6;

    private static final int OUTSTANDING = 256;

    /** The time that a node has to give memory back. */
    private static final long REST_MILLIS = 8_000;

    private static long revision(KVGrpc.KVBlockingStub kv) {
        return kv.withDeadlineAfter(1, TimeUnit.MINUTES)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("none"))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static void add(Target target, Metric metric) {
        target.add(
                metric,
                target.cluster().nodes().stream()
                        .mapToDouble(ResidentMeasurement::megabytes)
                        .average()
                        .orElseThrow());
    }

    public static double megabytes(ClusterNode node) {
        return node.process().residentBytes() / BYTES_PER_MEGABYTE;
    }
}
