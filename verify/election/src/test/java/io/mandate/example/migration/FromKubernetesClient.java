package io.mandate.example.migration;

import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

final class FromKubernetesClient {
    private FromKubernetesClient() {}

    /** Was: LeaderElectionConfig with lease duration, renew deadline, onStartLeading and onStopLeading. */
    static Election candidate(LeaseStore store, String pod, Runnable onStartLeading, Runnable onStopLeading) {
        Election election = Election.on(store)
                .name("controller")
                .candidate(pod)
                .ttl(Duration.ofSeconds(15))
                .join();
        // This call begins the campaign. An orderly release waits until both callbacks have returned.
        election.runInEveryTerm(term -> {
            CompletableFuture<Void> started = CompletableFuture.runAsync(onStartLeading);
            try {
                term.resignRequested().get(); // is interrupted if the term is lost
            } finally {
                onStopLeading.run();
                started.join();
            }
        });
        return election;
    }
}
