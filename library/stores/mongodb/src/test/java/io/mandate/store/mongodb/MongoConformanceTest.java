package io.mandate.store.mongodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.StoreConformance;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class MongoConformanceTest extends StoreConformance {
    @Override
    protected LeaseStore connect() {
        return Shared.store();
    }

    @Override
    public String product() {
        return Shared.SET.product();
    }
}
