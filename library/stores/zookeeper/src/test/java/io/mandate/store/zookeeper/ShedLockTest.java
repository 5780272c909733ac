package io.mandate.store.zookeeper;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.Ensemble;
import io.mandate.shedlock.conformance.ShedLockConformance;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static final Ensemble ENSEMBLE = Ensemble.start(3);

    @Override
    protected LeaseStore connect() {
        return ZooKeeperStore.connect(
                ZooKeeperOptions.of(ENSEMBLE.addresses() + "/locks").withTimeout(Duration.ofSeconds(10)));
    }
}
