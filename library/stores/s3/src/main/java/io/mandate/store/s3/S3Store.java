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
 * Elections on a bucket of Amazon S3.
 *
 * <p><b>Experimental.</b> Everything rests on conditional writes, which S3 has had since November 2024. We have tested
 * this store on MinIO, and not on S3. Other servers with S3's interface often accept two writes where S3 accepts one,
 * and would have two leaders: the guide says how to test yours.
 *
 * <pre>{@code
 * try (LeaseStore store = S3Store.connect(S3Options.of("my-elections"));
 *         Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(15)).join()) {
 *     election.runWhileLeading(term -> …);
 * }
 * }</pre>
 *
 * <p>Leases last five seconds or more.
 */
public final class S3Store {
    private S3Store() {}

    /**
     * Opens a store with a client of its own, which finds its region and credentials as the AWS SDK does: in the
     * environment, in the files of the AWS command line, in the metadata of the host. Only the first source of
     * credentials that is configured is asked. Does not connect: the first request does.
     */
    public static LeaseStore connect(S3Options options) {
        return connect(AwsLocation.OF_THE_SDK, options);
    }

    /**
     * As {@link #connect(S3Options)}, with a client of the application.
     *
     * @param client stays open when the store is closed. Its retries and its timeouts for calls are not used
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
        // Other servers than AWS' do not know the SDK's own checksums, or the names of buckets in their host names.
        S3AsyncClientBuilder builder = S3AsyncClient.builder()
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        return location.endpoint().isEmpty() ? builder : builder.forcePathStyle(true);
    }
}
