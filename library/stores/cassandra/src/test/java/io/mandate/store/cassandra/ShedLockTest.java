package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.conformance.ShedLockConformance;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static final CqlSession SESSION = Cluster.shared().application();

    @Override
    protected LeaseStore connect() {
        return CassandraStore.on(SESSION, CassandraOptions.of("app").withTimeout(Duration.ofSeconds(10)));
    }
}
