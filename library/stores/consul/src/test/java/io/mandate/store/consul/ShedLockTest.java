package io.mandate.store.consul;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.shedlock.conformance.ShedLockConformance;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @RegisterExtension
    static final ConsulCluster CLUSTER = new ConsulCluster(1);

    @Override
    protected LeaseStore connect() {
        return ConsulStore.connect(ConsulOptions.of(CLUSTER.agent()).withTimeout(Duration.ofSeconds(10)));
    }
}
