package io.mandate.store.dynamodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsLocation;
import io.mandate.store.aws.OwnAwsClient;
import java.time.Duration;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;

/**
 * Opens stores that keep elections in a single-region table of Amazon DynamoDB.
 *
 * <pre>{@code
 * try (LeaseStore store = DynamoDbStore.connect(DynamoDbOptions.of("mandate"));
 *         Election election = Election.on(store).name("billing").join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>The minimum TTL is two seconds. A global table with replicas in other regions is refused, because two regions
 * could accept conflicting writes to the same record.
 *
 * @apiNote For applications.
 */
public final class DynamoDbStore {
    private DynamoDbStore() {}

    /**
     * Opens a store that creates its own DynamoDB client. The store connects at its first request, not in this method.
     *
     * <p>The client finds its region and credentials as the AWS SDK does: in the environment, in the files of the AWS
     * CLI, or in the host's instance metadata. It uses only the first configured source of credentials, and does not
     * fall back to others. If the options name the table by its ARN, the ARN determines the region.
     */
    public static LeaseStore connect(DynamoDbOptions options) {
        return connect(AwsLocation.OF_THE_SDK, options);
    }

    static LeaseStore connect(AwsLocation location, DynamoDbOptions options) {
        AwsLocation ofTable = new AwsLocation(options.name().regionWith(location.region()), location.endpoint());
        return new EmulatedLeases(new DynamoDbRecords(client(ofTable, options.timeout()), options));
    }

    static AwsClient<DynamoDbAsyncClient> client(AwsLocation location, Duration timeout) {
        return OwnAwsClient.of("mandate-dynamodb-network", location, timeout, DynamoDbAsyncClient::builder);
    }

    /**
     * Opens a store on the application's DynamoDB client.
     *
     * @param client the client, which stays open when the store is closed. Its retry policy and its call timeouts are
     *     not applied to the store's requests
     * @throws IllegalArgumentException if the region in the table's ARN differs from the client's region
     */
    public static LeaseStore on(DynamoDbAsyncClient client, DynamoDbOptions options) {
        if (options.name().isArn()) {
            options.name()
                    .regionWith(client.serviceClientConfiguration().region().id());
        }
        return new EmulatedLeases(new DynamoDbRecords(AwsClient.of(client), options));
    }
}
