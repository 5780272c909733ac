package io.mandate.store.dynamodb;

import java.time.Duration;

/**
 * The settings of a {@link DynamoDbStore}. Instances are immutable: start with {@link #of}, and derive copies with the
 * {@code with} methods.
 *
 * @param table the name of the table, of 3 to 255 letters, digits, dots, hyphens and underscores; or the table's ARN,
 *     which also determines the region and the account
 * @param createsTable whether the first request creates the table, with on-demand billing, if it is missing
 * @param timeout the timeout of one request, from 100 ms to 60 s
 * @param pollPauseMin the minimum pause between two polls of a record, from 0 to 60 s; see {@link #withPollPauseMin}
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record DynamoDbOptions(
        String table, boolean createsTable, Duration timeout, Duration pollPauseMin, boolean timeoutFollowsTtl) {
    /** The default request timeout, 1 s, which leaves time to open a TLS connection. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    /** The default minimum pause between polls, 500 ms. */
    public static final Duration POLL_PAUSE_MIN_DEFAULT = Duration.ofMillis(500);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofSeconds(60);

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public DynamoDbOptions {
        TableName.of(table);
        requireBetween("timeout", TIMEOUT_MIN, timeout);
        requireBetween("pause between polls", Duration.ZERO, pollPauseMin);
    }

    private static void requireBetween(String what, Duration min, Duration value) {
        if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("a " + what + " of " + value + " for DynamoDB is not between " + min
                    + " and " + MAX + ": choose another one");
        }
    }

    /** Returns the default options for an existing table. */
    public static DynamoDbOptions of(String table) {
        return new DynamoDbOptions(table, false, TIMEOUT_DEFAULT, POLL_PAUSE_MIN_DEFAULT, true);
    }

    /**
     * Returns a copy with which the first request creates the table if it is missing. Requests fail for the few seconds
     * that the creation takes.
     */
    public DynamoDbOptions withTableCreated() {
        return new DynamoDbOptions(table, true, timeout, pollPauseMin, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public DynamoDbOptions withTimeout(Duration limit) {
        return new DynamoDbOptions(table, createsTable, limit, pollPauseMin, false);
    }

    /**
     * Returns a copy with another minimum pause between two polls of a record, from 0 to 60 s. A longer pause saves
     * billed reads, but a pause above a tenth of the TTL can delay a failover.
     */
    public DynamoDbOptions withPollPauseMin(Duration pause) {
        return new DynamoDbOptions(table, createsTable, timeout, pause, timeoutFollowsTtl);
    }

    TableName name() {
        return TableName.of(table);
    }

    /** The name of the store in messages. */
    String store() {
        return "DynamoDB table " + table;
    }
}
