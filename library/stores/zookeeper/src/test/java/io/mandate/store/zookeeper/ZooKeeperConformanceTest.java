package io.mandate.store.zookeeper;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.Ensemble;
import io.mandate.testkit.StoreConformance;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class ZooKeeperConformanceTest extends StoreConformance {
    @AutoClose
    private static final Ensemble ENSEMBLE = Ensemble.start(3);

    /** Below a path that does not exist yet. As in {@link RecordsConformanceTest}, a busy machine may take a while. */
    @Override
    protected LeaseStore connect() {
        return ZooKeeperStore.connect(
                ZooKeeperOptions.of(ENSEMBLE.addresses() + "/a/new/application").withTimeout(Duration.ofSeconds(10)));
    }

    @Override
    public String product() {
        return ENSEMBLE.product();
    }
}
