package io.mandate.example.migration;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import java.util.concurrent.CompletableFuture;

final class FromJetcd {
    private FromJetcd() {}

    /** Was: leaseClient.grant, keepAlive and electionClient.campaign(name, leaseId, value). */
    static CompletableFuture<Leadership> campaign(Election election) {
        CompletableFuture<Leadership> leading = election.lead();
        leading.thenAccept(leadership -> leadership.term().ended().thenRun(leadership::release));
        return leading; // its term has the token; close it to resign
    }
}
