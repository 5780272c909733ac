package io.mandate.election.guard.http;

import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The validated settings of an {@link ObjectGuard}.
 *
 * @param metadataPrefix the prefix of the headers in which the guard stores its metadata
 * @param contentBytesMax the size of the largest content that is read or written; 1 to {@value #CONTENT_BYTES_LIMIT}
 * @param requestTimeout the timeout of one request, including its response
 * @param operationTimeout the time after which a read or write starts no further request
 * @param keptHeaders further headers that a write sends again, in lower case
 */
record ObjectGuardOptions(
        String metadataPrefix,
        ETags etags,
        int contentBytesMax,
        Duration requestTimeout,
        Duration operationTimeout,
        Set<String> keptHeaders) {
    static final String METADATA_PREFIX_DEFAULT = "x-amz-meta-mandate-";

    /** The maximum length of the metadata prefix. It is short because S3 allows only 2 KB for all metadata. */
    static final int METADATA_PREFIX_LENGTH_MAX = 64;

    /** The default size limit. It suffices for manifests and checkpoints; the guard is not meant for bulk data. */
    static final int CONTENT_BYTES_DEFAULT = 8 << 20;

    /** The largest size limit that a user may set. An object is held in memory two to three times during a write. */
    static final int CONTENT_BYTES_LIMIT = 256 << 20;

    /** The default request timeout, which is short enough for several attempts within the operation timeout. */
    static final Duration REQUEST_TIMEOUT_DEFAULT = Duration.ofSeconds(5);

    static final Duration OPERATION_TIMEOUT_DEFAULT = Duration.ofSeconds(30);

    /** The upper bound of both timeouts, which is far longer than the usual TTL of a lease. */
    static final Duration TIMEOUT_LIMIT = Duration.ofHours(1);

    /** The limit of conflicts in one write. With jittered backoff, even dozens of concurrent writers stay below it. */
    static final int CONFLICTS_MAX = 100;

    /** The limit of lost responses in one read or write. Beyond it, the server counts as unreachable. */
    static final int LOSSES_MAX = 8;

    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*");

    /**
     * Matches the headers that a user may not ask to keep. They describe a single message or body, and the HTTP client
     * or the guard sets them.
     */
    private static final Pattern NOT_KEPT = Pattern.compile(
            "connection|content-(encoding|length|type)|date|etag|expect|host|if-.*|transfer-encoding|upgrade");

    ObjectGuardOptions {
        keptHeaders = Set.copyOf(keptHeaders);
        for (String header : keptHeaders) {
            if (!HEADER_NAME.matcher(header).matches()
                    || NOT_KEPT.matcher(header).matches()) {
                throw new IllegalArgumentException(
                        "the header '" + header + "' cannot be kept: name one that the server"
                                + " stores with the object, in letters, digits and hyphens, such as X-Owner");
            }
        }
        if (metadataPrefix.length() > METADATA_PREFIX_LENGTH_MAX
                || !HEADER_NAME.matcher(metadataPrefix).matches()) {
            throw new IllegalArgumentException("the metadata prefix '" + metadataPrefix
                    + "' is not 1 to " + METADATA_PREFIX_LENGTH_MAX
                    + " letters, digits and hyphens: give the beginning of"
                    + " headers that the server keeps, such as " + METADATA_PREFIX_DEFAULT);
        }
        if (contentBytesMax < 1 || contentBytesMax > CONTENT_BYTES_LIMIT) {
            throw new IllegalArgumentException(
                    "a limit of " + contentBytesMax + " bytes is not between 1 and " + CONTENT_BYTES_LIMIT
                            + ": objects are held in memory; guard a small object that refers to the large objects");
        }
        requireTimeout("request timeout", requestTimeout);
        requireTimeout("operation timeout", operationTimeout);
    }

    private static void requireTimeout(String name, Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(TIMEOUT_LIMIT) > 0) {
            throw new IllegalArgumentException("the " + name + " " + timeout + " is not between 1 ms and "
                    + TIMEOUT_LIMIT + ": choose less than the time that a term stays valid after a renewal");
        }
    }

    void requireSize(Content content) {
        if (content.size() > contentBytesMax) {
            throw new IllegalArgumentException("a content of " + content.size() + " bytes is larger than the "
                    + contentBytesMax + " bytes that this guard writes: raise contentBytesMax, or guard a small"
                    + " object that names the large ones");
        }
    }

    boolean isForS3() {
        return metadataPrefix.toLowerCase(Locale.ROOT).startsWith("x-amz-");
    }

    /** Whether a header is part of the guard's metadata. */
    boolean isOwn(String header) {
        return Stream.of(tokenHeader(), electionHeader(), writesHeader(), operationsHeader())
                .anyMatch(header::equalsIgnoreCase);
    }

    String tokenHeader() {
        return metadataPrefix + "token";
    }

    String electionHeader() {
        return metadataPrefix + "election";
    }

    String writesHeader() {
        return metadataPrefix + "writes";
    }

    /** Returns the name of the HTTP header that says how many operations the object's gzip header holds. */
    String operationsHeader() {
        return metadataPrefix + "operations";
    }

    /**
     * Returns the maximum stored size of an object. It allows for the operations, and for the bytes that gzip adds to
     * incompressible content.
     */
    int storedBytesMax() {
        return contentBytesMax + contentBytesMax / 1000 + DoneOperations.BYTES_MAX + 1024;
    }
}
