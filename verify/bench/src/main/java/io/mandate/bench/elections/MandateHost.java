package io.mandate.bench.elections;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

final class MandateHost implements Host {
    private final LeaseStore store;
    private final Duration ttl;
    private final boolean early;

    MandateHost(String address, Duration ttl, boolean early) {
        this.ttl = ttl;
        this.early = early;
        store = Await.store(address);
    }

    @Override
    public Candidate campaign(String name, Runnable leads) {
        ElectionBuilder builder = Election.on(store).name(name).ttl(ttl);
        Election election = (early ? builder.earlyTakeOver(Duration.ofMillis(150)) : builder).join();
        CompletableFuture<Leadership> leadership = election.lead();
        leadership.thenRun(leads);
        return () -> {
            leadership.thenCompose(Leadership::release);
            election.close();
        };
    }

    @Override
    public void awaitCandidates(String name, int count) {
        try (Election election = Election.on(store).name(name).ttl(ttl).join()) {
            eventually(count + " candidates", () -> {
                Await.between(20, 40);
                return Await.result(election.candidates().exceptionally(failed -> List.of()))
                                .size()
                        == count;
            });
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
