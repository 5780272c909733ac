package io.mandate.store.s3;

import static io.mandate.store.s3.SharedMinio.SERVER;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.StoreConformance;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("long")
class S3ConformanceTest extends StoreConformance {
    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(Clients.records(SERVER.address(), Clients.OPTIONS.withPrefix("leases")));
    }

    /** Leases last five seconds or more, and those of waiting candidates five times as long. */
    @Override
    protected Duration patience() {
        return Duration.ofSeconds(90);
    }

    @Override
    public String product() throws Exception {
        return SERVER.product();
    }
}
