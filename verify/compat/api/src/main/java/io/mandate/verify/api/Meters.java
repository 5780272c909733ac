package io.mandate.verify.api;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.formats.node.LocalCluster;
import io.mandate.micrometer.ElectionMetrics;
import io.mandate.server.backup.BackupSchedule;
import io.mandate.server.tls.TlsOptions;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The meters that the library and a node publish when they run: names, types and labels. */
final class Meters {
    private static final String LIBRARY = "Micrometer";
    private static final long POLL_NANOS = 10_000_000;
    private static final String NODE = "/metrics";
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\w+) (\\w+)");
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(\\{.*})? \\S+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

    /** A node has this one after its first ping was answered. */
    private static final String OF_PINGS = "etcd_network_peer_round_trip_time_seconds_count";

    /** The meters of a job appear when it is started, and this one is the last. */
    private static final String LAST_OF_A_JOB = "mandate.client.job.paused";

    /** Whether these exist depends on the collector and on whether it has run. */
    private static final Pattern OF_COLLECTIONS = Pattern.compile("jvm_gc_(pause|concurrent|memory_promoted).*");

    /** A node reads these from /proc, and omits them where there is none. */
    private static final List<String> OF_LINUX =
            List.of("process_resident_memory_bytes", "process_virtual_memory_bytes");

    private Meters() {}

    static Offers of(Path scratch) throws Exception {
        Offers offers = new Offers();
        addLibrary(offers);
        try (LocalCluster cluster = startNodes(scratch)) {
            Http first = new Http(cluster.clientUrl("a"));
            Http second = new Http(cluster.clientUrl("b"));
            Callable<String> metrics =
                    () -> first.get(NODE).body() + second.get(NODE).body();
            // Some meters appear with their first event.
            first.get("/readyz");
            first.post("/v3/kv/put", "{\"key\": \"YQ==\"}");
            await(() -> metrics.call().contains(OF_PINGS));
            metrics.call().lines().forEach(line -> addLine(offers, line));
        }
        if (!System.getProperty("os.name").equals("Linux")) {
            OF_LINUX.forEach(name -> offers.add(NODE, name, "gauge"));
        }
        return offers;
    }

    /** The cluster has all that has meters of its own: a peer, a certificate and scheduled backups. */
    private static LocalCluster startNodes(Path scratch) throws IOException {
        return LocalCluster.of(
                List.of("a", "b"),
                scratch,
                "https",
                (name, options) -> options.peerTls(new TlsOptions(null, null, null, TlsOptions.PROTOCOLS, List.of()))
                        .backups(new BackupSchedule(
                                scratch.resolve("backups-" + name), Duration.ofDays(1), 1, Duration.ZERO)));
    }

    private static void addLine(Offers offers, String line) {
        Matcher type = TYPE.matcher(line);
        Matcher sample = SAMPLE.matcher(line);
        if (OF_COLLECTIONS.matcher(line).find()) {
            return;
        }
        if (type.matches()) {
            offers.add(NODE, type.group(1), type.group(2));
        } else if (sample.matches()) {
            offers.add(
                    NODE,
                    sample.group(1),
                    LABEL.matcher(line)
                            .results()
                            .map(label -> "label " + label.group(1))
                            .toList());
        }
    }

    private static void addLibrary(Offers offers) throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (InMemoryStore store = SimulatedStore.inMemory();
                ElectionRuntime runtime = ElectionRuntime.create();
                ElectionMetrics metrics = new ElectionMetrics(runtime)) {
            metrics.bindTo(registry);
            Election.on(store).runtime(runtime).name("billing").join().runWhileLeading(term -> {});
            // Another thread registers the meters of an election, and then counts its term.
            await(() -> hasCounted(registry));
            Election.on(store)
                    .runtime(runtime)
                    .name("billing")
                    .join()
                    .schedule(Schedule.fixedDelay(Schedule.PERIOD_MAX))
                    .name("billing")
                    .start((term, slot) -> {});
            await(() -> registry.find(LAST_OF_A_JOB).gauge() != null);
            for (Meter meter : registry.getMeters()) {
                Meter.Id id = meter.getId();
                offers.add(LIBRARY, id.getName(), id.getType().name());
                for (Tag tag : id.getTags()) {
                    offers.add(LIBRARY, id.getName(), tag.getKey() + "=" + tag.getValue());
                }
            }
        }
    }

    private static boolean hasCounted(SimpleMeterRegistry registry) {
        return registry.getMeters().stream().anyMatch(meter -> meter instanceof Counter counter && counter.count() > 0);
    }

    /** Gives up silently: the comparison then names the meter that is missing. */
    private static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Eventually.LIMIT.toNanos();
        while (!condition.call() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
