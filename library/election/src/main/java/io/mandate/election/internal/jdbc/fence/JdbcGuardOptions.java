package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.guard.Guard;
import io.mandate.election.internal.GuardRules;
import io.mandate.election.internal.jdbc.sql.SqlName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a {@code JdbcGuard}.
 *
 * @param schema null for the connection's own
 * @param isolation a level of {@link java.sql.Connection}; null for the connection's own
 * @param idleTransactionTimeout null to leave it to the database's settings
 * @param acceptsOldSnapshots whether the {@code SnapshotCheck} is left out
 */
public record JdbcGuardOptions(
        String resource,
        @Nullable SqlName schema,
        @Nullable Integer isolation,
        Duration lockTimeout,
        @Nullable Duration idleTransactionTimeout,
        boolean endsStaleTransactions,
        Duration retentionAge,
        int retentionCount,
        boolean acceptsOldSnapshots) {
    /** The default is longer than a write should take, but short enough that a caller does not suspect a hang. */
    public static final Duration LOCK_TIMEOUT_DEFAULT = Duration.ofSeconds(10);

    public static final Duration LOCK_TIMEOUT_MAX = Duration.ofHours(1);
    private static final Duration IDLE_TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration IDLE_TIMEOUT_MAX = Duration.ofDays(1);

    /** By default, operations are kept for a week, which covers an outage over a weekend and the retry on Monday. */
    public static final Duration RETENTION_AGE_DEFAULT = Duration.ofDays(7);

    /** Operations can be kept for at most ten years. */
    public static final Duration RETENTION_AGE_MAX = Duration.ofDays(3_653);

    /**
     * The default number of operations that are kept for each resource. They take a few megabytes with typical results,
     * and 400 MB at most.
     */
    public static final int RETENTION_COUNT_DEFAULT = 100_000;

    public static final int RETENTION_COUNT_MAX = 100_000_000;

    public JdbcGuardOptions {
        Guard.requireName("name of a resource", resource);
        requireLockTimeout(lockTimeout);
        if (idleTransactionTimeout != null
                && (idleTransactionTimeout.compareTo(IDLE_TIMEOUT_MIN) < 0
                        || idleTransactionTimeout.compareTo(IDLE_TIMEOUT_MAX) > 0)) {
            throw new IllegalArgumentException("an idle transaction timeout of " + idleTransactionTimeout
                    + " is not between " + IDLE_TIMEOUT_MIN + " and " + IDLE_TIMEOUT_MAX
                    + ": set it above the longest time that the work computes between two statements");
        }
        GuardRules.requireRetentionAge(retentionAge, RETENTION_AGE_MAX);
        if (retentionCount < 1 || retentionCount > RETENTION_COUNT_MAX) {
            throw new IllegalArgumentException("a retention of " + retentionCount + " operations is not between 1 and "
                    + RETENTION_COUNT_MAX + ": set it to the most operations that can come before a retry");
        }
    }

    public JdbcGuardOptions acceptingOldSnapshots() {
        return with(resource, true);
    }

    public JdbcGuardOptions withResource(String other) {
        return with(other, acceptsOldSnapshots);
    }

    private JdbcGuardOptions with(String other, boolean accepts) {
        return new JdbcGuardOptions(
                other,
                schema,
                isolation,
                lockTimeout,
                idleTransactionTimeout,
                endsStaleTransactions,
                retentionAge,
                retentionCount,
                accepts);
    }

    public static void requireLockTimeout(Duration lockTimeout) {
        if (lockTimeout.compareTo(Duration.ofSeconds(1)) < 0
                || lockTimeout.compareTo(LOCK_TIMEOUT_MAX) > 0
                || !lockTimeout.equals(Duration.ofSeconds(lockTimeout.toSeconds()))) {
            throw new IllegalArgumentException(
                    "a lock timeout of " + lockTimeout + " is not a number of seconds between 1 and "
                            + LOCK_TIMEOUT_MAX.toSeconds() + ": JDBC counts query timeouts in whole seconds");
        }
    }
}
