package io.mandate.store.dynamodb;

import io.mandate.election.store.records.CasStore;
import io.mandate.store.aws.AwsLocation;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/** Uses a table in the region that is its argument, and prints why that fails. */
final class BareProcess {
    private BareProcess() {}

    public static void main(String[] region) {
        DynamoDbOptions options = DynamoDbOptions.of("mandate").withTimeout(Duration.ofSeconds(60));
        // Nothing is sent there.
        AwsLocation location = new AwsLocation(region[0], "http://127.0.0.1:1");
        try (CasStore store = new DynamoDbRecords(DynamoDbStore.client(location, options.timeout()), options)) {
            store.read("keys/1").toCompletableFuture().join();
        } catch (CompletionException failed) {
            System.out.println(failed.getCause());
        }
    }
}
