package io.mandate.election.guard.http;

import java.net.http.HttpRequest;
import java.nio.ByteBuffer;

/**
 * Adds credentials to the requests of an {@link ObjectGuard}, for example an {@code Authorization} header with a bearer
 * token. For AWS Signature Version 4, use {@code S3Signer} from {@code mandate-store-s3}.
 *
 * <p>The guard calls the signer for each request that it sends, including retries, so that dates in a signature are
 * fresh. A signer must be thread-safe and must not block. An exception of the signer is passed to the caller of the
 * guard.
 *
 * <p>A signer may also set headers of the object, such as its tags or its encryption. These headers replace the
 * object's previous values. In that case the guard calls the signer a second time, with a request that lacks the
 * previous values.
 *
 * @apiNote For applications.
 */
@FunctionalInterface
public interface RequestSigner {
    /**
     * Signs one request by adding headers to it.
     *
     * @param request the request, complete except for the signature; {@code request.copy().build()} shows its method,
     *     URI and headers
     * @param body the body that will be sent, for computing its hash; read-only, and empty for a GET or DELETE
     */
    void sign(HttpRequest.Builder request, ByteBuffer body);
}
