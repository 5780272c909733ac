package io.mandate.store.consul;

import io.mandate.election.store.records.CasStore;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.testkit.CasStoreConformance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("servers")
class RecordsConformanceTest extends CasStoreConformance {
    @RegisterExtension
    static final ConsulCluster CLUSTER = new ConsulCluster(3);

    /** The suite does not test how fast a store is, and a busy machine takes a while for sixteen writes at once. */
    @Override
    protected CasStore connect() {
        return new ConsulRecords(ConsulOptions.of(CLUSTER.agent()).withTimeout(Duration.ofSeconds(10)));
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }

    @Override
    protected InetSocketAddress server() {
        return new InetSocketAddress(CLUSTER.agent().getHost(), CLUSTER.agent().getPort());
    }

    @Override
    protected CasStore connect(InetSocketAddress address) {
        return new ConsulRecords(ConsulOptions.of(URI.create("http://127.0.0.1:" + address.getPort())));
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return new ConsulRecords(ConsulOptions.of(URI.create("http://127.0.0.1:" + address.getPort()))
                .withTimeout(timeout));
    }

    @Override
    public String product() throws IOException, InterruptedException {
        return CLUSTER.product();
    }
}
