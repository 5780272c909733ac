package io.mandate.election.guard.http;

import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which extra requests a write needs in order to preserve an object's tags, ACL and access tier (its
 * {@linkplain Part parts}), and what happens if the server denies one of them.
 *
 * <p>If a part is known to exist and cannot be read, the write is refused. But a GET on S3 does not reveal an ACL, or
 * tags that the caller may not read, so the guard has to ask. If its first such request is denied, it logs a warning
 * and stops asking, so that permission to get and put is enough for plain objects. Thread-safe.
 */
final class Parts {
    private static final Logger LOG = LoggerFactory.getLogger(Parts.class);

    private final Set<Part> readable = ConcurrentHashMap.newKeySet();
    private final Set<Part> hidden = ConcurrentHashMap.newKeySet();

    /** Returns the parts to fetch before a write, judging by the response headers of the object's GET. */
    List<Part> toRead(HttpHeaders answer) {
        // Detect servers that may hide parts. MinIO does not: it has no ACLs, and tells every reader the tag count.
        boolean mayHide = answer.firstValue("x-amz-request-id").isPresent()
                && !answer.firstValue("Server").orElse("").startsWith("MinIO");
        List<Part> parts = new ArrayList<>();
        if (counts(answer, "x-ms-tag-count")) {
            parts.add(Part.AZURE_TAGS);
        } else if (counts(answer, "x-amz-tagging-count")) {
            parts.add(Part.S3_TAGS);
        } else if (mayHide && !readable.contains(Part.S3_UNCOUNTED_TAGS) && !hidden.contains(Part.S3_UNCOUNTED_TAGS)) {
            parts.add(Part.S3_UNCOUNTED_TAGS);
        }
        if (mayHide && !hidden.contains(Part.S3_ACL)) {
            parts.add(Part.S3_ACL);
        }
        if (answer.firstValue("x-ms-blob-type").isPresent() && !hidden.contains(Part.AZURE_TIER)) {
            parts.add(Part.AZURE_TIER);
        }
        return parts;
    }

    private static boolean counts(HttpHeaders answer, String header) {
        return !answer.firstValue(header).orElse("0").equals("0");
    }

    /**
     * Converts the response to the request for a part into attributes for the write: the headers that preserve the
     * part, an obstacle if the write must be refused, or nothing if the part is skipped.
     */
    Attributes read(String object, Part part, HttpResponse<BoundedBody.Body> answer) {
        Optional<Map<String, String>> headers =
                answer.statusCode() == 200 ? PartPages.headers(part, answer) : Optional.empty();
        if (headers.isPresent()) {
            if (part != Part.S3_UNCOUNTED_TAGS || headers.get().isEmpty()) {
                // Remember that the part is readable. The exception is a server that has returned tags although its GET
                // had no tag count: that server must be asked for the tags before every write.
                readable.add(part);
            }
            return new Attributes(headers.get(), Map.of(), List.of());
        }
        if (BucketPages.saysNoObject(answer)) {
            // The object was deleted meanwhile. The write's precondition will fail, so there is nothing to preserve.
            return Attributes.NONE;
        }
        if (part == Part.S3_TAGS || part == Part.AZURE_TAGS || readable.contains(part)) {
            return Attributes.NONE.withObstacle(
                    part.header,
                    "its " + part.noun + ", which the server did not show (status " + answer.statusCode() + "): allow "
                            + part.permissions + ", or have the signer set " + part.header);
        }
        if (hidden.add(part)) {
            LOG.warn(
                    "object-part-unreadable object={} part={} status={}: writes drop it if the object has any; to keep"
                            + " it, allow {}",
                    object,
                    part.noun,
                    answer.statusCode(),
                    part.permissions);
        }
        return Attributes.NONE;
    }
}
