package io.mandate.store.s3;

import java.time.Duration;
import java.util.regex.Pattern;

/**
 * How a store uses its bucket.
 *
 * @param bucket its name: 3 to 63 lower-case letters, digits, dots and hyphens
 * @param prefix what the keys of the objects begin with, without the slash after it: letters, digits, and {@code . _ -
 *     /}
 * @param timeout after which a request fails; 100 ms to 60 s
 * @param pollPauseMin the shortest pause between two looks at a record that may change; 0 to 60 s. Half a TTL or less,
 *     or a dead leader is replaced later. Reads cost money
 * @param timeoutFollowsTtl whether a request may take a third of the TTL if that is longer; true unless the timeout was
 *     chosen
 */
public record S3Options(
        String bucket, String prefix, Duration timeout, Duration pollPauseMin, boolean timeoutFollowsTtl) {
    /** What the keys of the objects begin with. */
    public static final String PREFIX_DEFAULT = "mandate";

    /** Some answers take several hundred milliseconds. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    /** A successor notices within this time that a leader has resigned. */
    public static final Duration POLL_PAUSE_MIN_DEFAULT = Duration.ofSeconds(1);

    private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*");
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofSeconds(60);

    /** Checks the bounds. */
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

    /** With a fixed timeout. */
    public S3Options(String bucket, String prefix, Duration timeout, Duration pollPauseMin) {
        this(bucket, prefix, timeout, pollPauseMin, false);
    }

    private static void requireBetween(String what, Duration min, Duration value) {
        if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("a " + what + " of " + value + " for S3 is not between " + min + " and "
                    + MAX + ": choose another one");
        }
    }

    /** With the defaults, in a bucket that exists. */
    public static S3Options of(String bucket) {
        return new S3Options(bucket, PREFIX_DEFAULT, TIMEOUT_DEFAULT, POLL_PAUSE_MIN_DEFAULT, true);
    }

    /** With other objects. Elections with different prefixes have nothing to do with each other. */
    public S3Options withPrefix(String beginning) {
        return new S3Options(bucket, beginning, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** With a fixed timeout of requests, whatever the TTL is. */
    public S3Options withTimeout(Duration limit) {
        return new S3Options(bucket, prefix, limit, pollPauseMin, false);
    }

    /** With another shortest pause between polls. */
    public S3Options withPollPauseMin(Duration pause) {
        return new S3Options(bucket, prefix, timeout, pause, timeoutFollowsTtl);
    }

    /** The name of the store in messages. */
    String store() {
        return "S3 bucket " + bucket;
    }
}
