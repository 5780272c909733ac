package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.StoreConformance;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class CassandraConformanceTest extends StoreConformance {
    @AutoClose
    private static final CqlSession SESSION = Cluster.shared().application();

    @Override
    public String product() {
        return Cluster.product(SESSION);
    }

    @Override
    protected LeaseStore connect() {
        return CassandraStore.on(SESSION, CassandraOptions.of("app").withTimeout(Duration.ofSeconds(10)));
    }

    /** The server needs much of a processor, which it may have to share. */
    @Override
    protected Duration patience() {
        return Duration.ofSeconds(90);
    }
}
