package io.mandate.store.dynamodb;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.store.records.CasStore;
import io.mandate.fixtures.Dynalite;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsLocation;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;

/** Clients of the emulator. */
final class Clients {
    static {
        // Never the credentials of the host.
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    private Clients() {}

    /** A store with a client of its own. */
    static DynamoDbRecords records(Dynalite server, DynamoDbOptions options) {
        return records(server.address(), options);
    }

    static DynamoDbRecords records(InetSocketAddress address, DynamoDbOptions options) {
        return new DynamoDbRecords(own(address, options.timeout()), options);
    }

    /** A client as the store makes it. */
    static AwsClient<DynamoDbAsyncClient> own(InetSocketAddress address, Duration timeout) {
        return DynamoDbStore.client(new AwsLocation(Dynalite.REGION, Dynalite.url(address)), timeout);
    }

    /** Options for a table that the store has created. */
    static DynamoDbOptions table(Dynalite server, String name) {
        DynamoDbOptions options = DynamoDbOptions.of(name).withTimeout(Duration.ofSeconds(10));
        try (CasStore creator = records(server, options.withTableCreated())) {
            eventually(
                    "the table " + name + " is there",
                    () -> creator.read("test/0")
                            .handle((found, beingCreated) -> found != null)
                            .toCompletableFuture()
                            .join());
        }
        return options;
    }

    /** A client as an application makes it. */
    static DynamoDbAsyncClient ofApplication(InetSocketAddress address) {
        return DynamoDbAsyncClient.builder()
                .endpointOverride(URI.create(Dynalite.url(address)))
                .region(Region.of(Dynalite.REGION))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build();
    }
}
