package io.mandate.store.dynamodb;

import io.mandate.election.store.records.CasStore;
import io.mandate.fixtures.Dynalite;
import io.mandate.store.aws.AwsClient;
import io.mandate.testkit.CasStoreConformance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;

@Tag("servers")
class RecordsConformanceTest extends CasStoreConformance {
    @AutoClose
    private static final Dynalite SERVER = Dynalite.start();

    private static final DynamoDbOptions OPTIONS = Clients.table(SERVER, "records");

    /**
     * One client for most connections. These tests bear no failed request, so it is the store's own, which checks a
     * pooled connection and writes to it on one thread. The SDK's default client changes threads in between, and on
     * rare occasions then finds the connection closed.
     */
    @AutoClose
    private static final AwsClient<DynamoDbAsyncClient> CLIENT = Clients.own(SERVER.address(), OPTIONS.timeout());

    /** Clients of an application, which repeat what they can. */
    private static final List<DynamoDbAsyncClient> CLIENTS = new ArrayList<>();

    @Override
    protected CasStore connect() {
        return new DynamoDbRecords(AwsClient.of(CLIENT.get()), OPTIONS);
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
        DynamoDbAsyncClient client = Clients.ofApplication(address);
        CLIENTS.add(client);
        return new DynamoDbRecords(AwsClient.of(client), OPTIONS);
    }

    @Override
    protected CasStore connect(InetSocketAddress address, Duration timeout) {
        return Clients.records(address, OPTIONS.withTimeout(timeout));
    }

    @AfterAll
    static void closeClients() {
        CLIENTS.forEach(DynamoDbAsyncClient::close);
    }

    @Override
    public String product() throws IOException {
        return SERVER.product();
    }
}
