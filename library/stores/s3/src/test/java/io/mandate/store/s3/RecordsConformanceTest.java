package io.mandate.store.s3;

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
    private static final S3Options OPTIONS = S3Options.of(S3Server.BUCKET).withTimeout(Duration.ofSeconds(30));

    @AutoClose
    private static final S3Server SERVER = new S3Server();

    /** One client for most connections, as an application has it. */
    @AutoClose
    private static final AwsClient<S3AsyncClient> CLIENT = S3Store.client(S3Server.location(SERVER.address()));

    @Override
    public String product() {
        return "S3 (a server of these tests)";
    }

    @Override
    protected CasStore connect() {
        return new S3Records(AwsClient.of(CLIENT.get()), OPTIONS);
    }

    @Override
    protected InetSocketAddress server() {
        return SERVER.address();
    }

    @Override
    protected CasStore connect(InetSocketAddress address) {
        return new S3Records(S3Store.client(S3Server.location(address)), OPTIONS);
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return new S3Records(S3Store.client(S3Server.location(address)), OPTIONS.withTimeout(timeout));
    }
}
