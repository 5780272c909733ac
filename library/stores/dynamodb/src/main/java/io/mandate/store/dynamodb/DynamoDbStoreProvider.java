package io.mandate.store.dynamodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import io.mandate.store.aws.AwsLocation;
import java.time.Duration;
import java.util.List;

/**
 * Opens a {@link DynamoDbStore} from an address such as {@code dynamodb:mandate}, which names the table or gives its
 * ARN. The parameters {@code ?region=…} and {@code &endpoint=…} are optional, and default to what the AWS SDK finds.
 * Credentials always come from the SDK's sources.
 *
 * @apiNote For integrations.
 */
public final class DynamoDbStoreProvider implements StoreProvider {
    @Override
    public List<String> schemes() {
        return List.of("dynamodb");
    }

    @Override
    public String example() {
        return "dynamodb:table?region=eu-central-1";
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        String table = address.substring(address.indexOf(':') + 1).replaceFirst("\\?.*", "");
        return DynamoDbStore.connect(
                AwsLocation.of(address), DynamoDbOptions.of(table).withTimeout(timeout));
    }
}
