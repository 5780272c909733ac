package io.mandate.store.zookeeper;

import io.mandate.election.store.records.CasStore;
import io.mandate.fixtures.Ensemble;
import io.mandate.testkit.CasStoreConformance;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class RecordsConformanceTest extends CasStoreConformance {
    @AutoClose
    private static final Ensemble ENSEMBLE = Ensemble.start(3);

    /** The suite does not test how fast a store is, and a busy machine takes a while for sixteen writes at once. */
    @Override
    protected CasStore connect() {
        return new ZooKeeperRecords(ZooKeeperOptions.of(ENSEMBLE.addresses()).withTimeout(Duration.ofSeconds(10)));
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }

    @Override
    protected InetSocketAddress server() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ENSEMBLE.portOf(0));
    }

    @Override
    protected CasStore connect(InetSocketAddress address) {
        return new ZooKeeperRecords(ZooKeeperOptions.of("127.0.0.1:" + address.getPort()));
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return new ZooKeeperRecords(
                ZooKeeperOptions.of("127.0.0.1:" + address.getPort()).withTimeout(timeout));
    }

    @Override
    public String product() {
        return ENSEMBLE.product();
    }
}
