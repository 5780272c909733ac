package io.mandate.store.s3;

import java.time.Duration;
import java.util.regex.Pattern;

/**
 * The settings of an {@link S3Store}. Instances are immutable: start with {@link #of}, and derive copies with the
 * {@code with} methods.
 *
 * @param bucket the name of the bucket, of 3 to 63 lower-case letters, digits, dots and hyphens
 * @param prefix the prefix of the object keys, without a trailing slash; it may contain letters, digits, dots,
 *     underscores, hyphens and single slashes
 * @param timeout the timeout of one request, from 100 ms to 60 s
 * @param pollPauseMin the minimum pause between two polls of a record, from 0 to 60 s; see {@link #withPollPauseMin}
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record S3Options(
        String bucket, String prefix, Duration timeout, Duration pollPauseMin, boolean timeoutFollowsTtl) {
    /** The default prefix of the object keys. */
    public static final String PREFIX_DEFAULT = "mandate";

    /** The default request timeout, 2 s, because some S3 responses take several hundred milliseconds. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    /** The default minimum pause between polls, 1 s. */
    public static final Duration POLL_PAUSE_MIN_DEFAULT = Duration.ofSeconds(1);

    private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*");
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofSeconds(60);

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public S3Options {
        if (!BUCKET.matcher(bucket).matches()) {
            throw new IllegalArgumentException("'" + bucket + "' is no name of a bucket: choose 3 to 63 lower-case"
                    + " letters, digits, dots and hyphens, such as my-elections");
        }
        if (!PREFIX.matcher(prefix).matches()) {
            throw new IllegalArgumentException("'" + prefix + "' is no prefix for the keys of a bucket: choose letters,"
                    + " digits and . _ - with single slashes between them, such as " + PREFIX_DEFAULT);
        }
        requireBetween("timeout", TIMEOUT_MIN, timeout);
        requireBetween("pause between polls", Duration.ZERO, pollPauseMin);
    }

    private static void requireBetween(String what, Duration min, Duration value) {
        if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("a " + what + " of " + value + " for S3 is not between " + min + " and "
                    + MAX + ": choose another one");
        }
    }

    /** Returns the default options for an existing bucket. */
    public static S3Options of(String bucket) {
        return new S3Options(bucket, PREFIX_DEFAULT, TIMEOUT_DEFAULT, POLL_PAUSE_MIN_DEFAULT, true);
    }

    /** Returns a copy with another prefix for the object keys. Elections under different prefixes are independent. */
    public S3Options withPrefix(String beginning) {
        return new S3Options(bucket, beginning, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public S3Options withTimeout(Duration limit) {
        return new S3Options(bucket, prefix, limit, pollPauseMin, false);
    }

    /**
     * Returns a copy with another minimum pause between two polls of a record, from 0 to 60 s. A longer pause saves
     * billed reads, but a pause above a tenth of the TTL can delay a failover.
     */
    public S3Options withPollPauseMin(Duration pause) {
        return new S3Options(bucket, prefix, timeout, pause, timeoutFollowsTtl);
    }

    /** The name of the store in messages. */
    String store() {
        return "S3 bucket " + bucket;
    }
}
