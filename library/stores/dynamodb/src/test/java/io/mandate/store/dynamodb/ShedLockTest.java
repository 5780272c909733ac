package io.mandate.store.dynamodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.fixtures.Dynalite;
import io.mandate.shedlock.conformance.ShedLockConformance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static final Dynalite SERVER = Dynalite.start();

    private static final DynamoDbOptions OPTIONS = Clients.table(SERVER, "locks");

    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(Clients.records(SERVER, OPTIONS));
    }
}
