package io.mandate.bench.elections;

import io.mandate.bench.page.Findings;
import io.mandate.election.store.LeaseStore;
import io.mandate.verify.process.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Living leaders take turns in having all their connections reset. */
final class Resets {
    private static final int LEADERS = 3;

    /** Longer than the grace. Each leader has three of these to bind its lease again. */
    private static final Duration GAP = Duration.ofMillis(200);

    private Resets() {}

    static void measure(Findings findings, ServedStore store, int resets, Path directory) throws Exception {
        try (ServedStore.Running running = store.startDurable(directory)) {
            List<ResettingProxy> proxies =
                    Stream.generate(ResettingProxy::new).limit(LEADERS).toList();
            List<LivingLeader> leaders = new ArrayList<>();
            List<LeaseStore> clients = new ArrayList<>();
            AtomicInteger done = new AtomicInteger();
            findings.count(store.title, "deposed leaders", 0);
            for (ResettingProxy proxy : proxies) {
                LeaseStore own = Await.store(proxy.before(running.address()));
                LeaseStore rivals = Await.store(running.address());
                clients.addAll(List.of(own, rivals));
                leaders.add(new LivingLeader("resets-" + leaders.size(), own, rivals, reason -> {
                    findings.count(store.title, "deposed leaders", 1);
                    findings.note(store.title + ": `" + reason + "` after " + done + " resets.");
                }));
            }
            Pause.of(Duration.ofSeconds(2));
            List<CompletableFuture<Double>> controls = new ArrayList<>();
            for (int i = 0; i < resets + LEADERS; i++) {
                LivingLeader leader = leaders.get(i % LEADERS);
                ResettingProxy proxy = proxies.get(i % LEADERS);
                long startNanos = System.nanoTime();
                leader.awaitSettled();
                if (System.nanoTime() - startNanos > GAP.toNanos() / 2) {
                    // It was deposed, and its new lease must be bound first.
                    Pause.of(GAP.multipliedBy(LEADERS));
                }
                if (i < resets) {
                    Await.until("a connection to reset", proxy::reset);
                    done.incrementAndGet();
                } else {
                    // A lease that is not bound by now would survive any reset, and take its TTL here.
                    controls.add(leader.replaceBy(proxy::cut));
                }
                Pause.of(GAP);
            }
            findings.count(store.title, "resets", done.get());
            controls.forEach(control -> findings.add(store.title, "control", Await.result(control)));
            leaders.forEach(LivingLeader::finish);
            clients.stream()
                    .map(client -> CompletableFuture.runAsync(client::close))
                    .toList()
                    .forEach(Await::result);
        }
    }
}
