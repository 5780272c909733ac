package io.mandate.store.consul;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.testkit.StoreConformance;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("servers")
class ConsulConformanceTest extends StoreConformance {
    @RegisterExtension
    static final ConsulCluster CLUSTER = new ConsulCluster(3);

    /** The suite does not test how fast a store is, and a busy machine takes a while for a hundred writes at once. */
    @Override
    protected LeaseStore connect() {
        return ConsulStore.connect(ConsulOptions.of(CLUSTER.agent()).withTimeout(Duration.ofSeconds(10)));
    }

    @Override
    public String product() throws IOException, InterruptedException {
        return CLUSTER.product();
    }
}
