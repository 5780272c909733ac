package io.mandate.bench.measurement;

import io.mandate.bench.harness.Measurement;
import io.mandate.bench.harness.Percentiles;
import io.mandate.bench.harness.Settings;
import io.mandate.bench.harness.Target;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.store.etcd.EtcdStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Many candidates in one election: the leader resigns and campaigns again, and the time until the next one leads is
 * measured. Both products use the same library with its defaults, so histories are written too.
 */
public final class HandOverMeasurement implements Measurement {
    private static final int CANDIDATES = 128;
    private static final int CONNECTIONS = 8;
    private static final int MEASURED_MAX = 512;
    private static final long PAUSE_MILLIS = 5;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final long SECONDS_MAX = 60;

    private record Term(Election candidate, Leadership leadership, long beganNanos) {}

    /** The last campaign of each candidate. */
    private final Map<Election, CompletableFuture<Leadership>> campaigns = new HashMap<>();

    private final BlockingQueue<Term> terms = new LinkedBlockingQueue<>();

    @Override
    public List<Metric> metrics() {
        return List.of(Metrics.HANDOVER_MEDIAN, Metrics.HANDOVER_HIGH);
    }

    @Override
    public void measure(Target target) throws Exception {
        List<EtcdStore> stores = new ArrayList<>();
        List<Election> candidates = new ArrayList<>();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                stores.add(EtcdStore.connect(String.join(",", target.cluster().endpoints())));
            }
            for (int i = 0; i < CANDIDATES; i++) {
                candidates.add(Election.on(stores.get(i % CONNECTIONS))
                        .name("bench/hand-over")
                        .candidate("candidate-" + i)
                        .join());
            }
            Percentiles delays = new Percentiles(handOver(candidates, target.settings()));
            target.add(Metrics.HANDOVER_MEDIAN, delays.at(50) / NANOS_PER_MILLI);
            target.add(Metrics.HANDOVER_HIGH, delays.at(99) / NANOS_PER_MILLI);
        } finally {
            candidates.stream().map(Election::closeAsync).toList().forEach(CompletableFuture::join);
            stores.forEach(EtcdStore::close);
        }
    }

    private long[] handOver(List<Election> candidates, Settings settings) throws Exception {
        candidates.forEach(this::campaign);
        Term term = next();
        long warmNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.clusterWarmupMillis());
        while (System.nanoTime() < warmNanos) {
            term = handOver(term);
        }
        long[] delays = new long[(int) Math.min(MEASURED_MAX, 1 + settings.windowMillis() / PAUSE_MILLIS)];
        for (int i = 0; i < delays.length; i++) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            long resignedNanos = System.nanoTime();
            term = handOver(term);
            delays[i] = term.beganNanos - resignedNanos;
        }
        campaigns.values().forEach(campaign -> campaign.cancel(false));
        term.leadership.close();
        return delays;
    }

    private void campaign(Election candidate) {
        CompletableFuture<Leadership> campaign = candidate.lead();
        campaigns.put(candidate, campaign);
        var _ = campaign.thenAccept(leads -> terms.add(new Term(candidate, leads, System.nanoTime())));
    }

    /** Returns the next term. */
    private Term handOver(Term term) throws Exception {
        CompletableFuture<Void> released = term.leadership.release();
        Term next = next();
        released.get(SECONDS_MAX, TimeUnit.SECONDS);
        campaign(term.candidate);
        return next;
    }

    private Term next() throws InterruptedException {
        Term next = terms.poll(SECONDS_MAX, TimeUnit.SECONDS);
        if (next == null) {
            throw new IllegalStateException("nobody led within " + SECONDS_MAX + " seconds");
        }
        return next;
    }
}
