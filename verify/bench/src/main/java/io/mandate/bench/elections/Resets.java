package io.mandate.bench.elections;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.bench.page.Findings;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.ServedStore;
import io.mandate.testkit.internal.LossyProxy;
import io.mandate.verify.process.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Living leaders take turns in having all their connections reset. */
final class Resets {
    private static final int LEADERS = 3;

    /** Longer than the grace. Each leader has three of these to bind its lease again. */
    private static final Duration GAP = Duration.ofMillis(200);

    private Resets() {}

    static void measure(Findings findings, StoreKind store, int resets, Path directory) throws Exception {
        try (ServedStore running = store.start(directory)) {
            List<List<LossyProxy>> proxies = new ArrayList<>();
            List<LivingLeader> leaders = new ArrayList<>();
            List<LeaseStore> clients = new ArrayList<>();
            AtomicInteger done = new AtomicInteger();
            findings.count(store.title, "deposed leaders", 0);
            for (int i = 0; i < LEADERS; i++) {
                List<LossyProxy> toServers = new ArrayList<>();
                for (int port : running.ports()) {
                    toServers.add(LossyProxy.to(port));
                }
                proxies.add(toServers);
                String hosts = toServers.stream()
                        .map(proxy -> "127.0.0.1:" + proxy.port())
                        .collect(Collectors.joining(","));
                LeaseStore own = Await.store(running.addressAt().apply(hosts));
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
                List<LossyProxy> toServers = proxies.get(i % LEADERS);
                long startNanos = System.nanoTime();
                leader.awaitSettled();
                if (System.nanoTime() - startNanos > GAP.toNanos() / 2) {
                    // It was deposed, and its new lease must be bound first.
                    Pause.of(GAP.multipliedBy(LEADERS));
                }
                if (i < resets) {
                    eventually("a connection to reset", () -> reset(toServers));
                    done.incrementAndGet();
                } else {
                    // A lease that is not bound by now would survive any reset, and take its TTL here.
                    controls.add(leader.replaceBy(() -> cut(toServers)));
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

    /** Resets both sides of all connections, and returns whether there were any. */
    private static boolean reset(List<LossyProxy> proxies) {
        boolean any = false;
        for (LossyProxy proxy : proxies) {
            proxy.resetConnections(LossyProxy.Side.values());
            any |= proxy.finishResets();
        }
        return any;
    }

    /** Resets all connections, and refuses new ones. */
    private static void cut(List<LossyProxy> proxies) {
        // Otherwise the leader could reach a server again before the last proxy is closed.
        proxies.forEach(LossyProxy::partition);
        reset(proxies);
        for (LossyProxy proxy : proxies) {
            try {
                proxy.close();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
