package io.mandate.store.s3;

import static io.mandate.store.s3.Clients.OPTIONS;
import static io.mandate.store.s3.SharedMinio.SERVER;

import io.mandate.election.store.records.CasStore;
import io.mandate.store.aws.AwsClient;
import io.mandate.testkit.CasStoreConformance;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.services.s3.S3AsyncClient;

@Tag("servers")
class RecordsConformanceTest extends CasStoreConformance {
    /** One client for most connections, as an application has it. */
    @AutoClose
    private static final AwsClient<S3AsyncClient> CLIENT = Clients.own(SERVER.address(), OPTIONS.timeout());

    @Override
    public String product() throws Exception {
        return SERVER.product();
    }

    @Override
    protected CasStore connect() {
        return new S3Records(AwsClient.of(CLIENT.get()), OPTIONS);
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }

    @Override
    protected InetSocketAddress server() {
        return SERVER.address();
    }

    @Override
    protected CasStore connect(InetSocketAddress address) {
        return Clients.records(address, OPTIONS);
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return Clients.records(address, OPTIONS.withTimeout(timeout));
    }
}
