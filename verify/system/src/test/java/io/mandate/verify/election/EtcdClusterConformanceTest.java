package io.mandate.verify.election;

import io.mandate.election.store.LeaseStore;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.testkit.StoreConformance;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes of etcd pass the conformance suite of stores. */
@Tag("servers")
@Tag("rehearsal")
class EtcdClusterConformanceTest extends StoreConformance {
    @TempDir
    private static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() {
        cluster = ProcessCluster.of(TestedServer.etcd(), 3, directory).start();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Override
    protected LeaseStore connect() {
        // No check waits for this timeout, and a busy machine may need longer than the default.
        return EtcdStore.connect(EtcdOptions.of(cluster.endpoints()).withRequestTimeout(Duration.ofSeconds(10)));
    }

    @Override
    public String product() {
        return "etcd " + cluster.status(0).getVersion();
    }
}
