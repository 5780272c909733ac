package io.mandate.bench.elections;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** etcd's own election service, through jetcd. Each candidate has a lease, which it revokes to leave. */
final class JetcdHost implements Host {
    private final Client client;
    private final Duration ttl;

    JetcdHost(String address, Duration ttl) {
        this.client =
                Client.builder().target(address.replace("etcd://", "ip:///")).build();
        this.ttl = ttl;
    }

    @Override
    public Candidate campaign(String election, Runnable leads) {
        long lease =
                Await.result(client.getLeaseClient().grant(ttl.toSeconds())).getID();
        CloseableClient renewals = client.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
        ByteSequence name = ByteSequence.from(election, StandardCharsets.UTF_8);
        client.getElectionClient().campaign(name, lease, name).thenRun(leads);
        return () -> {
            renewals.close();
            Await.result(client.getLeaseClient().revoke(lease));
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
