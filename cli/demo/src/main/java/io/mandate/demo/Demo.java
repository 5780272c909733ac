package io.mandate.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One run of the demo.
 *
 * @param partitions whether to show a partitioned workload and not a single leader
 * @param tls whether the demo's own nodes use mutual TLS
 * @param store the address of a store that is there already; without one, the demo starts three nodes
 * @param ttlMin the shortest TTL of that store
 */
public record Demo(
        boolean partitions, boolean tls, @Nullable String store, Duration ttlMin) {
    /** Of one request to the store. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int NODES = 3;

    /**
     * Plays the scenes, and returns whether every step held.
     *
     * @param terminal whether a person reads {@code out}, so that a line can be replaced
     * @throws InterruptedException if a signal has ended the demo
     */
    public boolean show(PrintWriter out, boolean terminal) throws Exception {
        Timeline timeline = new Timeline(out, terminal);
        Waiting waiting = new Waiting(timeline);
        Runtime.getRuntime().addShutdownHook(new Thread(waiting::stop, "demo-stop"));
        try (DemoNodes nodes = startStore(timeline, waiting)) {
            Attempt.Retry retry = (lost, next) -> {
                waiting.requireTime("a term that is renewed in time");
                timeline.note(
                        "%s because this machine is busy: starting the scene again with a TTL of %d ms",
                        String.valueOf(lost.getMessage()), next.ttl().toMillis());
                nodes.startKilled();
            };
            if (partitions) {
                Attempt.until(ttlMin, attempt -> PartitionedDemo.show(timeline, waiting, nodes, attempt), retry);
            } else {
                LedgerDemo demo = new LedgerDemo(timeline, waiting, nodes);
                boolean onPostgres = store != null && store.startsWith("jdbc:postgresql:");
                if (store == null || onPostgres) {
                    Attempt.until(ttlMin, demo::killed, retry);
                }
                if (onPostgres) {
                    Attempt.until(ttlMin, new TransactionDemo(timeline, waiting, nodes)::frozen, retry);
                }
                Attempt.until(ttlMin, demo::guarded, retry);
                Attempt.until(ttlMin, demo::unguarded, retry);
            }
        } catch (DemoException failed) {
            timeline.check(false, "%s", String.valueOf(failed.getMessage()));
        }
        timeline.note("%s", timeline.allHeld() ? "every step held" : "a step did not hold");
        return timeline.allHeld();
    }

    private DemoNodes startStore(Timeline timeline, Waiting waiting) throws IOException, InterruptedException {
        if (store != null) {
            return DemoNodes.none(store, waiting);
        }
        timeline.note("starting three nodes: a replicated store%s", tls ? ", with mutual TLS" : "");
        DemoNodes nodes = DemoNodes.start(NODES, tls, waiting);
        timeline.note("the nodes serve clients at %s", String.join(", ", nodes.endpoints()));
        return nodes;
    }
}
