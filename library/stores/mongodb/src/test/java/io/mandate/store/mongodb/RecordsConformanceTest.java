package io.mandate.store.mongodb;

import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.CasStoreConformance;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class RecordsConformanceTest extends CasStoreConformance {
    @Override
    protected CasStore connect() {
        return new MongoRecords(() -> Shared.CLIENT, MongoOptions.of("app").withTimeout(Shared.TIMEOUT));
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }

    @Override
    protected InetSocketAddress server() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Shared.SET.port(Shared.SET.primary()));
    }

    @Override
    protected CasStore connect(InetSocketAddress address) {
        return connect(address, MongoOptions.TIMEOUT_DEFAULT);
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return Shared.records("mongodb://127.0.0.1:" + address.getPort() + "/app?directConnection=true", timeout);
    }

    @Override
    public String product() {
        return Shared.SET.product();
    }
}
