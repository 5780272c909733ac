package io.mandate.election.guard.file;

import io.mandate.election.internal.GuardRules;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The validated settings of a {@link FileGuard}.
 *
 * @param versionsKept how many of the newest versions stay
 * @param steps called by the writing thread after each step
 */
record FileOptions(
        Clock clock,
        Duration retentionAge,
        int retentionCount,
        boolean plainCopy,
        int versionsKept,
        Consumer<WriteStep> steps) {
    /**
     * The number of versions to keep. It allows a manual rollback, and gives a slow reader time to open the version
     * that it has listed.
     */
    static final int VERSIONS_KEPT = 8;

    /** The default time for which operations are remembered. It covers a weekend outage and the retry on Monday. */
    static final Duration RETENTION_AGE_DEFAULT = Duration.ofDays(7);

    /** This many operations are kept whatever their age. It is more than a leader has in progress at once. */
    static final int RETENTION_COUNT_MIN = 16;

    /** The longest time for which operations can be remembered: ten years. */
    static final Duration RETENTION_AGE_MAX = Duration.ofDays(3_653);

    /**
     * The default number of remembered operations. Every write rewrites all of them, which takes a few kilobytes with
     * typical results.
     */
    static final int RETENTION_COUNT_DEFAULT = 256;

    /**
     * The maximum number of remembered operations. They add 5 MB to each write if all results have the maximum size.
     */
    static final int RETENTION_COUNT_MAX = 1_024;

    static final FileOptions DEFAULT = new FileOptions(
            Clock.systemUTC(), RETENTION_AGE_DEFAULT, RETENTION_COUNT_DEFAULT, true, VERSIONS_KEPT, step -> {});

    FileOptions {
        GuardRules.requireRetentionAge(retentionAge, RETENTION_AGE_MAX);
        if (retentionCount < 1 || retentionCount > RETENTION_COUNT_MAX) {
            throw new IllegalArgumentException(
                    "a retention of " + retentionCount + " operations is not between 1 and " + RETENTION_COUNT_MAX
                            + ": set it to the most operations that can precede a retry; for more than that use "
                            + "a database");
        }
        if (versionsKept < 1) {
            throw new AssertionError("the newest version is always kept");
        }
    }

    CompletedOperation.Retention retention() {
        return new CompletedOperation.Retention(retentionAge, retentionCount);
    }

    FileOptions retention(Duration age, int count) {
        return new FileOptions(clock, age, count, plainCopy, versionsKept, steps);
    }

    FileOptions withoutPlainCopy() {
        return new FileOptions(clock, retentionAge, retentionCount, false, versionsKept, steps);
    }
}
