package io.mandate.docs;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.election.store.LeaseStore;
import io.mandate.micrometer.ElectionMetrics;
import io.mandate.outbox.internal.spring.OutboxMeters;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.SimulatedStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names of the metrics that exist. */
final class Meters {
    private static final Pattern LITERAL = Pattern.compile("\"([a-z]+[._][a-z0-9._]+)\"");

    private Meters() {}

    /** As Micrometer has them after one term, and with one job in partitions. */
    static Set<String> ofTheLibrary() throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (ElectionRuntime runtime = ElectionRuntime.create();
                ElectionMetrics metrics = new ElectionMetrics(runtime);
                LeaseStore store = SimulatedStore.inMemory().connect()) {
            metrics.bindTo(registry);
            new OutboxMeters(() -> {
                        throw new AssertionError("no gauge is read");
                    })
                    .bindTo(registry);
            List<String> gauges;
            try (Election election =
                    Election.on(store).runtime(runtime).name("metered").join()) {
                election.runWhileLeading(term -> {});
                election.schedule(Schedule.fixedRate(Duration.ofDays(1)))
                        .name("job")
                        .partitions(2)
                        .start((term, slot) -> {});
                Eventually.eventually(
                        "the job has its gauges",
                        () -> registry.find("mandate.client.job.partition.failed")
                                        .gauge()
                                != null);
                gauges = names(registry);
            }
            // Meters are registered on a worker thread, and the end of a term is the last thing that they count.
            Eventually.eventually(
                    "the term is counted",
                    () -> registry.find("mandate.client.terms.ended").timers(),
                    timers -> timers.stream().anyMatch(timer -> timer.count() > 0));
            return Stream.concat(gauges.stream(), names(registry).stream()).collect(Collectors.toSet());
        }
    }

    private static List<String> names(SimpleMeterRegistry registry) {
        return registry.getMeters().stream()
                .map(meter -> meter.getId().getName())
                .toList();
    }

    /** As the node's code spells them. A running node would lack those of peers, TLS, backups and the audit log. */
    static Set<String> ofANode() {
        return Project.FILES.stream()
                .filter(file -> file.startsWith("server/node/src/main/java/"))
                .flatMap(file -> LITERAL.matcher(Project.read(file)).results())
                .map(literal -> literal.group(1))
                .collect(Collectors.toSet());
    }
}
