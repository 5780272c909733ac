package io.mandate.bench.elections;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.util.concurrent.CompletableFuture;

final class MandateHost implements Host {
    private final LeaseStore store;

    MandateHost(String address) {
        store = Stores.open(address);
    }

    @Override
    public Candidate campaign(String name, Runnable leads) {
        Election election = Election.on(store).name(name).ttl(Library.TTL).join();
        CompletableFuture<Leadership> leadership = election.lead();
        leadership.thenRun(leads);
        return () -> {
            leadership.thenCompose(Leadership::release);
            election.close();
        };
    }

    @Override
    public void close() {
        store.close();
    }
}
