package io.mandate.store.dynamodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.shedlock.conformance.ShedLockConformance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

@Tag("long")
@EnabledIf("io.mandate.store.dynamodb.Dynalite#isInstalled")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static final Dynalite SERVER = Dynalite.start();

    private static final DynamoDbOptions OPTIONS = SERVER.table("locks");

    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(SERVER.connect(OPTIONS));
    }
}
