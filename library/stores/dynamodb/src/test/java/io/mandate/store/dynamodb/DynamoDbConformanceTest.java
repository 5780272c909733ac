package io.mandate.store.dynamodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.fixtures.Dynalite;
import io.mandate.testkit.StoreConformance;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class DynamoDbConformanceTest extends StoreConformance {
    @AutoClose
    private static final Dynalite SERVER = Dynalite.start();

    private static final DynamoDbOptions OPTIONS = Clients.table(SERVER, "leases");

    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(Clients.records(SERVER, OPTIONS));
    }

    /** The emulator needs much of a processor, which it may have to share. */
    @Override
    protected Duration patience() {
        return Duration.ofSeconds(90);
    }

    @Override
    public String product() throws IOException {
        return SERVER.product();
    }
}
