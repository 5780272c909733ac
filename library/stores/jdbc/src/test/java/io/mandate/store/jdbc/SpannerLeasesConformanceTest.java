package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.StoreConformance;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/**
 * The suite of a whole store on the emulator, in GoogleSQL.
 *
 * <p>The suite derives its TTL from the time of one read. But the emulator runs one transaction at a time, so a renewal
 * waits behind the writes of all clients, and would outlast that TTL. Here leases therefore have the default TTL of an
 * election, and writes take turns. {@link SpannerConformanceTest} lets them race.
 */
@Tag("long")
@Tag("integration")
@Tag("servers")
@Tag("spanner-emulator")
class SpannerLeasesConformanceTest extends StoreConformance {
    private static final Server DATABASE = new Server("Spanner", () -> SpannerEmulator.newDatabase(true));
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(25));
    private static final long TTL_MILLIS = 5_000;

    @Override
    public String product() throws IOException {
        return SpannerEmulator.product();
    }

    @Override
    protected Duration patience() {
        return Duration.ofMinutes(2);
    }

    @Override
    protected LeaseStore connect() {
        CasStore records = JdbcStore.records(SpannerEmulator.takingTurns(DATABASE.url()), OPTIONS);
        return new EmulatedLeases(Fake.of(
                CasStore.class,
                (self, method, arguments) -> method.getName().equals("guarantees")
                        ? records.guarantees().withTtlMillisMin(TTL_MILLIS)
                        : method.invoke(records, arguments)));
    }
}
