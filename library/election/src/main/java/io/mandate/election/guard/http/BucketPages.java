package io.mandate.election.guard.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.zip.GZIPInputStream;

/**
 * Inspects the responses of an object store to distinguish a missing bucket, a missing object and a bucket listing. The
 * first two both have status 404, but an application that mistook a mistyped bucket for a missing checkpoint would redo
 * all its work.
 */
final class BucketPages {
    /**
     * The error codes that mean that the bucket or container does not exist. The first two come from S3 and compatible
     * stores, such as Google Cloud Storage; the others from Azure's blob, data lake and file services.
     */
    private static final Set<String> CODES =
            Set.of("NoSuchBucket", "NoSuchAccessPoint", "ContainerNotFound", "FilesystemNotFound", "ShareNotFound");

    private static final int PAGE_BYTES_MAX = 65_536;

    private BucketPages() {}

    static boolean saysMissing(HttpResponse<BoundedBody.Body> response) {
        String page = page(response);
        String header = response.headers().firstValue("x-ms-error-code").orElse("");
        return CODES.stream().anyMatch(code -> code.equals(header) || page.contains("<Code>" + code + "</Code>"));
    }

    /** Whether the response to a request for a {@link Part}, such as the tags, says that the object is missing. */
    static boolean saysNoObject(HttpResponse<BoundedBody.Body> response) {
        String page = page(response);
        return response.statusCode() == 404
                && (page.contains("<Code>NoSuchKey</Code>")
                        || response.headers().allValues("x-ms-error-code").contains("BlobNotFound"));
    }

    /** Whether the answer lists a bucket or all buckets, as S3 does for an address that lacks a key. */
    static boolean isListing(HttpResponse<BoundedBody.Body> response) {
        String page = page(response);
        return page.contains("<ListBucketResult") || page.contains("<ListAllMyBucketsResult");
    }

    /** Returns the beginning of the response body as text. It unpacks gzip, which the guard's reads accept. */
    static String page(HttpResponse<BoundedBody.Body> response) {
        byte[] bytes = response.body().bytes;
        try {
            if (response.headers().allValues("Content-Encoding").contains("gzip")) {
                try (InputStream unpacked = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
                    bytes = unpacked.readNBytes(PAGE_BYTES_MAX);
                }
            }
        } catch (IOException notPacked) {
            // The body is not valid gzip, so use its bytes unchanged.
        }
        return new String(bytes, 0, Math.min(bytes.length, PAGE_BYTES_MAX), StandardCharsets.ISO_8859_1);
    }
}
