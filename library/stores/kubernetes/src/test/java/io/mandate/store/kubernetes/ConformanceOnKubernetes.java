package io.mandate.store.kubernetes;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasStore;
import io.mandate.fixtures.KubeApiServer;
import io.mandate.testkit.CasStoreConformance;
import io.mandate.testkit.StoreConformance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;

/** Both conformance suites on one API server, as a service account with the guide's role. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConformanceOnKubernetes {
    @AutoClose
    @SuppressWarnings("NullAway.Init") // JUnit calls begin() first.
    private KubeApiServer cluster;

    abstract KubeApiServer start() throws Exception;

    @BeforeAll
    void begin() throws Exception {
        cluster = start();
    }

    @Nested
    class Records extends CasStoreConformance {
        @Override
        public String product() throws IOException, InterruptedException {
            return cluster.product();
        }

        @Override
        protected CasStore connect() throws IOException {
            return new LeaseObjects(Users.options(cluster, cluster.serviceAccount()));
        }

        @Override
        protected boolean mustListExisting() {
            return true;
        }

        @Override
        protected InetSocketAddress server() {
            return cluster.address();
        }

        @Override
        protected CasStore connect(InetSocketAddress address) throws IOException {
            return new LeaseObjects(Users.options(cluster, cluster.serviceAccount(), address.getPort()));
        }

        @Override
        protected CasStore connect(InetSocketAddress address, Duration timeout) throws IOException {
            return new LeaseObjects(Users.options(cluster, cluster.serviceAccount(), address.getPort())
                    .withTimeout(timeout));
        }
    }

    @Nested
    class Leases extends StoreConformance {
        @Override
        public String product() throws IOException, InterruptedException {
            return cluster.product();
        }

        @Override
        protected LeaseStore connect() throws IOException {
            return KubernetesStore.connect(Users.options(cluster, cluster.serviceAccount()));
        }
    }
}
