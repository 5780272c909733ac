package io.mandate.store.s3;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsLocation;
import io.mandate.store.aws.OwnAwsClient;
import java.time.Duration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3AsyncClientBuilder;

/**
 * Opens stores that keep elections in an Amazon S3 bucket.
 *
 * <p><b>Experimental.</b> This store depends on conditional writes, which S3 has supported since November 2024. It has
 * been tested on MinIO, but not on S3 itself. Other S3-compatible servers often accept two conflicting writes where S3
 * accepts only one, which would produce two leaders. Test such a server with {@code mandate store check}, and see
 * docs/library/stores/s3.md.
 *
 * <pre>{@code
 * try (LeaseStore store = S3Store.connect(S3Options.of("my-elections"));
 *         Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(15)).join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>The minimum TTL is five seconds.
 *
 * @apiNote For applications.
 */
public final class S3Store {
    private S3Store() {}

    /**
     * Opens a store that creates its own S3 client. The store connects at its first request, not in this method.
     *
     * <p>The client finds its region and credentials as the AWS SDK does: in the environment, in the files of the AWS
     * CLI, or in the host's instance metadata. It uses only the first configured source of credentials, and does not
     * fall back to others.
     */
    public static LeaseStore connect(S3Options options) {
        return connect(AwsLocation.OF_THE_SDK, options);
    }

    /**
     * Opens a store on the application's S3 client.
     *
     * @param client the client, which stays open when the store is closed. Its retry policy and its call timeouts are
     *     not applied to the store's requests
     */
    public static LeaseStore on(S3AsyncClient client, S3Options options) {
        return new EmulatedLeases(new S3Records(AwsClient.of(client), options));
    }

    static LeaseStore connect(AwsLocation location, S3Options options) {
        return new EmulatedLeases(new S3Records(client(location, options.timeout()), options));
    }

    static AwsClient<S3AsyncClient> client(AwsLocation location, Duration timeout) {
        return OwnAwsClient.of("mandate-s3-network", location, timeout, () -> builder(location));
    }

    private static S3AsyncClientBuilder builder(AwsLocation location) {
        // Use checksums only where required, and path-style URLs with a custom endpoint. Servers other than AWS's do
        // not support the SDK's checksums, or bucket names in host names.
        S3AsyncClientBuilder builder = S3AsyncClient.builder()
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        return location.endpoint().isEmpty() ? builder : builder.forcePathStyle(true);
    }
}
