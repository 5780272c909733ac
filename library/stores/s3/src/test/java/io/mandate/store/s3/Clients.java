package io.mandate.store.s3;

import io.mandate.fixtures.Minio;
import io.mandate.store.aws.AwsClient;
import io.mandate.store.aws.AwsLocation;
import java.net.InetSocketAddress;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Clients of servers on this machine, with MinIO's keys and never those of the host. */
final class Clients {
    static final S3Options OPTIONS = S3Options.of(S3Server.BUCKET).withTimeout(Duration.ofSeconds(30));

    static final S3Signer SIGNER = S3Signer.of(
            Minio.REGION,
            StaticCredentialsProvider.create(AwsBasicCredentials.create(Minio.ACCESS_KEY, Minio.SECRET_KEY)));

    static {
        System.setProperty("aws.accessKeyId", Minio.ACCESS_KEY);
        System.setProperty("aws.secretAccessKey", Minio.SECRET_KEY);
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    private Clients() {}

    static String url(InetSocketAddress address) {
        return "http://127.0.0.1:" + address.getPort();
    }

    static AwsClient<S3AsyncClient> own(InetSocketAddress address, Duration timeout) {
        return S3Store.client(new AwsLocation(Minio.REGION, url(address)), timeout);
    }

    /** A store with a client of its own. */
    static S3Records records(InetSocketAddress address, S3Options options) {
        return new S3Records(own(address, options.timeout()), options);
    }
}
