package io.mandate.election.guard.file;

import io.mandate.election.internal.GuardRules;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A guard's settings, checked.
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
    /** A few to go back to by hand, and time for a slow reader to open the one that it has listed. */
    static final int VERSIONS_KEPT = 8;

    /** A weekend's outage, and the retry on the Monday after. */
    static final Duration RETENTION_AGE_DEFAULT = Duration.ofDays(7);

    /** So many are kept whatever their age: more than a leader has under way at once. */
    static final int RETENTION_COUNT_MIN = 16;

    /** A decade. */
    static final Duration RETENTION_AGE_MAX = Duration.ofDays(3_653);

    /** Each is written again with every version: some kilobytes, as results usually are. */
    static final int RETENTION_COUNT_DEFAULT = 256;

    /** With results of the largest size 5 MB a write. */
    static final int RETENTION_COUNT_MAX = 1_024;

    static final FileOptions DEFAULT = new FileOptions(
            Clock.systemUTC(), RETENTION_AGE_DEFAULT, RETENTION_COUNT_DEFAULT, true, VERSIONS_KEPT, step -> {});

    FileOptions {
        GuardRules.requireRetentionAge(retentionAge, RETENTION_AGE_MAX);
        if (retentionCount < 1 || retentionCount > RETENTION_COUNT_MAX) {
            throw new IllegalArgumentException(
                    "a retention of " + retentionCount + " operations is not between 1 and " + RETENTION_COUNT_MAX
                            + ": say how many later operations may come before a retry; for more than that use "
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
