package io.mandate.store.azure;

import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.CasStoreConformance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("servers")
class RecordsConformanceTest extends CasStoreConformance {
    @RegisterExtension
    static final Azurite SERVER = new Azurite();

    @Override
    public String product() throws IOException {
        return SERVER.product();
    }

    @Override
    protected CasStore connect() {
        return new BlobRecords(SERVER.options());
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }

    @Override
    protected InetSocketAddress server() {
        return SERVER.address();
    }

    @Override
    protected CasStore connect(InetSocketAddress address) {
        return new BlobRecords(Azurite.options(address));
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return new BlobRecords(Azurite.options(address).withTimeout(timeout));
    }
}
