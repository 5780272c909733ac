package io.mandate.store.mongodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.conformance.ShedLockConformance;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @Override
    protected LeaseStore connect() {
        return Shared.store();
    }
}
