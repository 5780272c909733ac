package io.mandate.store.s3;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.shedlock.conformance.ShedLockConformance;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static final S3Server SERVER = new S3Server();

    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(new S3Records(
                S3Store.client(S3Server.location(SERVER.address())),
                S3Options.of(S3Server.BUCKET).withTimeout(Duration.ofSeconds(30))));
    }
}
