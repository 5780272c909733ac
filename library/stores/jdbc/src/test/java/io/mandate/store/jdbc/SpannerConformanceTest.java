package io.mandate.store.jdbc;

import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.CasStoreConformance;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/** The suite of records on the emulator, in GoogleSQL. It runs one transaction at a time, and aborts the others. */
@Tag("long")
@Tag("integration")
@Tag("servers")
@Tag("spanner-emulator")
class SpannerConformanceTest extends CasStoreConformance {
    private static final Server DATABASE = new Server("Spanner", () -> SpannerEmulator.newDatabase(true));
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(25));

    @Override
    public String product() {
        return "Spanner (emulator)";
    }

    @Override
    protected CasStore connect() {
        return JdbcStore.records(SpannerEmulator.source(DATABASE.url()), OPTIONS);
    }
}
