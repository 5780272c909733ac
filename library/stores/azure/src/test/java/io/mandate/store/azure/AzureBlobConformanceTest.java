package io.mandate.store.azure;

import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.StoreConformance;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("servers")
class AzureBlobConformanceTest extends StoreConformance {
    @RegisterExtension
    static final Azurite SERVER = new Azurite();

    @Override
    public String product() throws IOException {
        return SERVER.product();
    }

    @Override
    protected LeaseStore connect() {
        return AzureBlobStore.connect(SERVER.options());
    }
}
