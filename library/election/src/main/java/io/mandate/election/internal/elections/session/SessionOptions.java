package io.mandate.election.internal.elections.session;

import java.time.Duration;

/**
 * The validated settings of the lease that a {@link Session} holds, and the renewal intervals derived from them.
 *
 * @param ttlMillis the requested TTL; {@value #TTL_MILLIS_MIN} to {@value #TTL_MILLIS_MAX}
 * @param driftBound how much slower this machine's clocks may run than the store's, as a fraction from 0 to
 *     {@value #DRIFT_BOUND_MAX}; see {@link Deadline}
 * @param graceMillis how long the lease outlives a closed connection; 0 if early take-over is off, so that the lease
 *     lasts for its whole TTL
 */
public record SessionOptions(long ttlMillis, double driftBound, long graceMillis) {
    /** The shortest grace period of an early take-over. With less, a living holder has no time to reconnect. */
    public static final long GRACE_MILLIS_MIN = 50;

    /** The shortest TTL. With less, one garbage collection or slow disk write ends leases. */
    public static final long TTL_MILLIS_MIN = 100;

    /** The longest TTL is one day. A service that can wait longer for a dead leader does not need an election. */
    public static final long TTL_MILLIS_MAX = 86_400_000;

    /** The largest drift bound. A clock that drifts by more is broken. */
    public static final double DRIFT_BOUND_MAX = 0.5;

    /**
     * The default drift bound is one percent, which is ten times the drift that a computer's clock may have without
     * being reported as defective.
     */
    public static final double DRIFT_BOUND_DEFAULT = 0.01;

    private static final int TRIES_PER_GRACE = 10;

    /** Checks the bounds; the message of the refusal names the value, the bound and what to do. */
    public SessionOptions {
        if (ttlMillis < TTL_MILLIS_MIN || ttlMillis > TTL_MILLIS_MAX) {
            throw ttlOutOfBounds(ttlMillis + " ms");
        }
        if (!(driftBound >= 0 && driftBound <= DRIFT_BOUND_MAX)) {
            throw new IllegalArgumentException("a drift bound of " + driftBound + " is not between 0 and "
                    + DRIFT_BOUND_MAX + ": give a fraction, such as 0.01 for one percent");
        }
    }

    /** Creates options without early take-over. */
    public SessionOptions(long ttlMillis, double driftBound) {
        this(ttlMillis, driftBound, 0);
    }

    /**
     * Returns a copy with this grace period of an early take-over, rounded down to whole milliseconds. A zero duration
     * turns early take-over off.
     */
    public SessionOptions withGrace(Duration grace) {
        boolean inBounds = grace.compareTo(Duration.ofMillis(GRACE_MILLIS_MIN)) >= 0
                && grace.compareTo(Duration.ofMillis(ttlMillis)) < 0;
        if (!inBounds && !grace.isZero()) {
            throw new IllegalArgumentException("an early take-over after " + grace + " is not at least "
                    + GRACE_MILLIS_MIN + " ms and less than the TTL of " + ttlMillis
                    + " ms: choose the time that a living leader needs to connect again, such as 150 ms");
        }
        return new SessionOptions(ttlMillis, driftBound, grace.toMillis());
    }

    /** Returns options with the TTL rounded down to whole milliseconds. Checks the same bounds as the constructor. */
    public static SessionOptions of(Duration ttl, double driftBound) {
        if (ttl.isNegative() || ttl.compareTo(Duration.ofMillis(TTL_MILLIS_MAX)) > 0) {
            throw ttlOutOfBounds(ttl.toString());
        }
        return new SessionOptions(ttl.toMillis(), driftBound);
    }

    private static IllegalArgumentException ttlOutOfBounds(String ttl) {
        return new IllegalArgumentException("a TTL of " + ttl + " is not between " + TTL_MILLIS_MIN + " and "
                + TTL_MILLIS_MAX + " ms: choose how long a dead leader may go unnoticed");
    }

    /** Returns options with the default drift bound of one percent. */
    public static SessionOptions ofTtl(long ttlMillis) {
        return new SessionOptions(ttlMillis, DRIFT_BOUND_DEFAULT);
    }

    /** The time from one renewal to the next. */
    long renewalIntervalNanos() {
        return ttlMillis * 1_000_000 / 3;
    }

    /**
     * Returns the idle time after which the process counts as paused: half of the TTL. A running holder renews after a
     * third of the TTL at the latest.
     */
    public long standstillNanos() {
        return ttlMillis * 1_000_000 / 2;
    }

    /**
     * Returns the pause after a failed renewal. The grace period of an early take-over may be running then, so retries
     * follow each other quickly for the first two grace periods.
     */
    long retryNanos(int failuresBefore) {
        long usualNanos = answerNanosMax() / 4;
        return graceMillis > 0 && failuresBefore < 2 * TRIES_PER_GRACE
                ? Math.min(usualNanos, graceMillis * 1_000_000 / TRIES_PER_GRACE)
                : usualNanos;
    }

    /**
     * Returns the time after which an unanswered request is sent again. It is a quarter of the TTL, so that several
     * attempts fit into one TTL.
     */
    long answerNanosMax() {
        return ttlMillis * 1_000_000 / 4;
    }
}
