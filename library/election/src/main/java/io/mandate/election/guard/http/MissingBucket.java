package io.mandate.election.guard.http;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Tells a missing bucket from a missing object. Both have the status 404, but a reader that takes a mistyped bucket for
 * an empty checkpoint begins all work again.
 */
final class MissingBucket {
    /** Of S3 and those with its interface, such as Google Cloud Storage; and of Azure's blobs, data lakes and files. */
    private static final Set<String> CODES =
            Set.of("NoSuchBucket", "NoSuchAccessPoint", "ContainerNotFound", "FilesystemNotFound", "ShareNotFound");

    private static final int PAGE_BYTES_MAX = 65_536;

    private MissingBucket() {}

    static boolean isSaidBy(HttpResponse<BoundedBody.Body> response) {
        String page = page(response);
        String header = response.headers().firstValue("x-ms-error-code").orElse("");
        return CODES.stream().anyMatch(code -> code.equals(header) || page.contains("<Code>" + code + "</Code>"));
    }

    /** A read accepts gzip, so an error may come packed. */
    private static String page(HttpResponse<BoundedBody.Body> response) {
        byte[] bytes = response.body().bytes;
        try {
            if (response.headers().allValues("Content-Encoding").contains("gzip")) {
                bytes = Stamp.unpack(bytes, PAGE_BYTES_MAX).orElse(bytes);
            }
        } catch (IOException notPacked) {
            // Then it is read as it is.
        }
        return new String(bytes, 0, Math.min(bytes.length, PAGE_BYTES_MAX), StandardCharsets.ISO_8859_1);
    }
}
