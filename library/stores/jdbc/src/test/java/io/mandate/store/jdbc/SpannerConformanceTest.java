package io.mandate.store.jdbc;

import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.CasStoreConformance;
import java.io.IOException;
import java.net.InetSocketAddress;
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

    /** As the manual advises. With the driver's defaults, a silent channel stays in use for 140 s. */
    private static final String KEEP_ALIVE = ";grpcKeepAliveTime=10000;grpcKeepAliveTimeout=5000";

    @Override
    public String product() throws IOException {
        return SpannerEmulator.product();
    }

    @Override
    protected Duration patience() {
        return Duration.ofSeconds(60);
    }

    @Override
    protected CasStore connect() {
        return JdbcStore.records(SpannerEmulator.source(DATABASE.url()), OPTIONS);
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }

    @Override
    protected InetSocketAddress server() {
        return SpannerEmulator.address(DATABASE.url());
    }

    @Override
    protected CasStore connect(InetSocketAddress address) {
        return JdbcStore.records(SpannerEmulator.source(SpannerEmulator.through(address, DATABASE.url())), OPTIONS);
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        String url = SpannerEmulator.through(address, DATABASE.url()) + KEEP_ALIVE;
        return JdbcStore.records(SpannerEmulator.source(url), OPTIONS.timeout(timeout));
    }
}
