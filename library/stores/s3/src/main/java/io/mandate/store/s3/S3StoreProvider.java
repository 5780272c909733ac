package io.mandate.store.s3;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreProvider;
import io.mandate.store.aws.AwsLocation;
import java.time.Duration;
import java.util.List;

/**
 * Opens an {@link S3Store} from an address such as {@code s3://my-elections} or {@code s3:my-elections}. The bucket may
 * be followed by a slash and a prefix for the object keys. The parameters {@code ?region=…} and {@code &endpoint=…} are
 * optional, and default to what the AWS SDK finds. Credentials always come from the SDK's sources.
 *
 * @apiNote For integrations.
 */
public final class S3StoreProvider implements StoreProvider {
    @Override
    public List<String> schemes() {
        return List.of("s3");
    }

    @Override
    public String example() {
        return "s3:bucket?region=eu-central-1";
    }

    @Override
    public LeaseStore open(String address, Duration timeout) {
        return S3Store.connect(AwsLocation.of(address), options(address).withTimeout(timeout));
    }

    static S3Options options(String address) {
        // The AWS command line writes a slash at the end of a bucket or prefix.
        String[] parts = address.replaceFirst("/?(\\?.*|$)", "")
                .replaceFirst("^[^:]*:(//)?", "")
                .split("/", 2);
        S3Options options = S3Options.of(parts[0]);
        return parts.length == 1 ? options : options.withPrefix(parts[1]);
    }
}
