package io.mandate.store.consul;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.testkit.internal.tools.ElectionFailoverConformance;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class ConsulLeaderKilledTest extends ElectionFailoverConformance {
    @RegisterExtension
    static final ConsulCluster CLUSTER = new ConsulCluster(3);

    private int killed;

    @Override
    protected LeaseStore connect() {
        return ConsulStore.connect(CLUSTER.agent());
    }

    @Override
    protected void killLeader() throws Exception {
        killed = CLUSTER.leader();
        CLUSTER.process(killed).kill();
    }

    @Override
    protected void restartKilled() throws Exception {
        CLUSTER.restart(killed);
    }

    @Override
    public String product() throws IOException, InterruptedException {
        return CLUSTER.product();
    }
}
