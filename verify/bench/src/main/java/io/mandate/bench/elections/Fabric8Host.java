package io.mandate.bench.elections;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The elector of fabric8's client, on the cluster that {@code KUBECONFIG} names. Its defaults are 15 s, 10 s and 2 s; a
 * shorter lease needs shorter ones.
 */
final class Fabric8Host implements Host {
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);

    private final KubernetesClient client = new KubernetesClientBuilder().build();
    private final Duration ttl;

    Fabric8Host(Duration ttl) {
        this.ttl = ttl;
    }

    @Override
    public Candidate campaign(String election, Runnable leads) {
        String name = election.replace('/', '-');
        LeaderElectionConfig config = new LeaderElectionConfig(
                new LeaseLock("default", name, UUID.randomUUID().toString()),
                ttl,
                ttl.multipliedBy(7).dividedBy(10),
                RETRY_PERIOD,
                new LeaderCallbacks(leads, () -> {}, leader -> {}),
                true,
                name);
        CompletableFuture<?> campaign =
                client.leaderElector().withConfig(config).build().start();
        return () -> campaign.cancel(true);
    }

    @Override
    public void close() {
        client.close();
    }
}
