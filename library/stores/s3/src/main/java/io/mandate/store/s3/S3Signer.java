package io.mandate.store.s3;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.http.RequestSigner;
import io.mandate.election.store.StoreException;
import io.mandate.store.aws.RenewedCredentials;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Signs the requests of an {@link io.mandate.election.guard.http.ObjectGuard} with AWS Signature Version 4, for S3 and
 * S3-compatible servers. A signer is thread-safe, and does not need to be closed.
 *
 * <pre>{@code
 * ObjectGuard guard = ObjectGuard.on(client)
 *         .signer(S3Signer.of("eu-central-1"))
 *         .build(URI.create("https://ledger.s3.eu-central-1.amazonaws.com/manifest.json"));
 * }</pre>
 *
 * @apiNote For applications.
 */
public final class S3Signer implements RequestSigner {
    private static final Pattern REGION = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    private final String region;
    private final AwsCredentialsProvider credentials;

    private S3Signer(String region, AwsCredentialsProvider credentials) {
        if (!REGION.matcher(region).matches()) {
            throw new IllegalArgumentException("'" + region + "' is no region: name the bucket's region in 1 to 64"
                    + " letters, digits, hyphens and underscores, such as eu-central-1");
        }
        this.region = region;
        this.credentials = credentials;
    }

    /**
     * Returns a signer that uses the AWS credentials of this process, which it finds and renews as
     * {@link S3Store#connect(S3Options)} does. A request waits for credentials only if it is the first request, or if
     * the credentials have expired since the previous request.
     *
     * @param region the region of the bucket; MinIO's default is {@code us-east-1}
     */
    public static S3Signer of(String region) {
        return new S3Signer(region, RenewedCredentials.ofThisProcess());
    }

    /** Returns a signer that asks the given provider for credentials at each request. */
    public static S3Signer of(String region, AwsCredentialsProvider credentials) {
        return new S3Signer(region, credentials);
    }

    /**
     * Signs the method, the URL, all headers and the body of a request. Also escapes characters such as {@code = + :}
     * in the path, as S3 requires.
     *
     * @throws GuardException if this process has no credentials; the message names the source that was asked
     */
    @Override
    public void sign(HttpRequest.Builder request, ByteBuffer body) {
        HttpRequest unsigned =
                request.uri(escaped(request.copy().build().uri())).copy().build();
        byte[] bytes = new byte[body.remaining()];
        body.duplicate().get(bytes);
        SdkHttpRequest copy = SdkHttpRequest.builder()
                .method(SdkHttpMethod.fromValue(unsigned.method()))
                .uri(unsigned.uri())
                .headers(unsigned.headers().map())
                .build();
        signer.sign(signing -> signing.identity(credentials())
                        .request(copy)
                        .payload(ContentStreamProvider.fromByteArrayUnsafe(bytes))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                        .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, true)
                        // Unlike other services, S3 neither escapes a path twice nor normalizes it.
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false))
                .request()
                .forEachHeader((name, values) -> {
                    // Skip the Host header, which the JDK's client sets itself and forbids others to set.
                    if (!name.equalsIgnoreCase("Host")) {
                        request.setHeader(name, String.join(",", values));
                    }
                });
    }

    /**
     * Escapes all of the path but letters, digits and {@code - _ . ~ /}, because S3 checks the signature of that form.
     */
    private static URI escaped(URI uri) {
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        return URI.create(uri.getScheme() + "://" + uri.getRawAuthority()
                + SdkHttpUtils.urlEncodeIgnoreSlashes(uri.getPath()) + query);
    }

    private AwsCredentials credentials() {
        try {
            return credentials.resolveCredentials();
        } catch (StoreException none) {
            throw new GuardException(String.valueOf(none.getMessage()), none);
        }
    }
}
