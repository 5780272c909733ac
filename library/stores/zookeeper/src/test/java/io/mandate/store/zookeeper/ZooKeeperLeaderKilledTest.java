package io.mandate.store.zookeeper;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.Ensemble;
import io.mandate.testkit.internal.tools.ElectionFailoverConformance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ZooKeeperLeaderKilledTest extends ElectionFailoverConformance {
    @AutoClose
    private static final Ensemble ENSEMBLE = Ensemble.start(3);

    private int killed;

    @Override
    protected LeaseStore connect() {
        return ZooKeeperStore.connect(ENSEMBLE.addresses());
    }

    @Override
    protected void killLeader() throws Exception {
        killed = ENSEMBLE.leader();
        ENSEMBLE.server(killed).kill();
    }

    @Override
    protected void restartKilled() throws Exception {
        ENSEMBLE.leader();
        ENSEMBLE.restart(killed);
    }

    @Override
    public String product() {
        return ENSEMBLE.product();
    }
}
