package io.mandate.store.s3;

import static io.mandate.store.s3.SharedMinio.SERVER;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.shedlock.conformance.ShedLockConformance;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(Clients.records(SERVER.address(), Clients.OPTIONS.withPrefix("locks")));
    }
}
