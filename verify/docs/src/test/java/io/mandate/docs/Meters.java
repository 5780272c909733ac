package io.mandate.docs;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.store.LeaseStore;
import io.mandate.micrometer.ElectionMetrics;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.SimulatedStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names of the metrics that exist. */
final class Meters {
    private static final Pattern LITERAL = Pattern.compile("\"([a-z]+[._][a-z0-9._]+)\"");

    private Meters() {}

    /** As Micrometer has them after one term. */
    static Set<String> ofTheLibrary() throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (ElectionRuntime runtime = ElectionRuntime.create();
                ElectionMetrics metrics = new ElectionMetrics(runtime);
                LeaseStore store = SimulatedStore.inMemory().connect()) {
            metrics.bindTo(registry);
            try (Election election =
                    Election.on(store).runtime(runtime).name("metered").join()) {
                election.runWhileLeading(term -> {});
            }
            // Meters are registered on a worker thread, and the end of a term is the last thing that they count.
            Eventually.eventually(
                    "the term is counted",
                    () -> registry.find("mandate.client.terms.ended").timers(),
                    timers -> timers.stream().anyMatch(timer -> timer.count() > 0));
            return registry.getMeters().stream()
                    .map(meter -> meter.getId().getName())
                    .collect(Collectors.toSet());
        }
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
