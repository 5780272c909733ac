package io.mandate.store.etcd;

import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.conformance.ShedLockConformance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static final EmbeddedNode NODE = new EmbeddedNode();

    @Override
    protected LeaseStore connect() {
        return NODE.inProcess();
    }
}
