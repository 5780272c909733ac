package io.mandate.election.spi.retry;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter: the bound of the pause between retries doubles up to a maximum. The pauses are
 * random, because a store fails for all its clients at once, and the clients must not all retry at the same moment. The
 * methods differ in how they spread a pause around its {@link #bound}. This class is immutable.
 *
 * @apiNote For integrations.
 */
public final class Backoff {
    private static final Duration PAUSE_MAX = Duration.ofDays(1);

    private final long firstNanos;
    private final long longestNanos;

    private Backoff(long firstNanos, long longestNanos) {
        this.firstNanos = firstNanos;
        this.longestNanos = longestNanos;
    }

    /**
     * Returns a backoff whose bound starts at {@code first} and doubles until it reaches {@code longest}.
     *
     * @param first the bound of the first pause; must be positive
     * @param longest the largest bound, from {@code first} to one day
     * @throws IllegalArgumentException if an argument is out of its bounds
     */
    public static Backoff between(Duration first, Duration longest) {
        if (first.compareTo(Duration.ZERO) <= 0 || longest.compareTo(first) < 0 || longest.compareTo(PAUSE_MAX) > 0) {
            throw new IllegalArgumentException("pauses cannot grow from " + first + " to " + longest
                    + ": choose a first pause above zero, and a longest pause between the first and " + PAUSE_MAX);
        }
        return new Backoff(first.toNanos(), longest.toNanos());
    }

    /**
     * Returns a backoff as {@link #between} does, for measured or computed times in nanoseconds. Either time may be
     * zero, and a {@code firstNanos} above {@code longestNanos} is reduced to {@code longestNanos}.
     *
     * @throws IllegalArgumentException if a time is negative, or if {@code longestNanos} is {@link Long#MAX_VALUE}
     */
    public static Backoff ofNanos(long firstNanos, long longestNanos) {
        if (firstNanos < 0 || longestNanos < 0 || longestNanos == Long.MAX_VALUE) {
            throw new IllegalArgumentException("pauses cannot grow from " + firstNanos + " to " + longestNanos
                    + " ns: choose times from zero on, and below Long.MAX_VALUE");
        }
        return new Backoff(firstNanos, longestNanos);
    }

    /**
     * Returns the bound of the pause after a failed attempt. A caller that needs no jitter can use the bound as the
     * pause.
     *
     * @param failuresBefore the number of consecutive failures before this failure, which is 0 for the first failure. A
     *     negative number is treated as a counter that has overflowed, and gives the largest bound
     */
    public Duration bound(int failuresBefore) {
        return Duration.ofNanos(boundNanos(failuresBefore));
    }

    /**
     * Returns a random pause between half of the bound and the whole bound.
     *
     * @param failuresBefore the number of consecutive failures before this failure, as for {@link #bound}
     * @param random the source of the jitter, from which one number is drawn
     */
    public Duration pause(int failuresBefore, RandomGenerator random) {
        long boundNanos = boundNanos(failuresBefore);
        return Duration.ofNanos(boundNanos / 2 + random.nextLong(boundNanos / 2 + 1));
    }

    /**
     * Returns a random pause between zero and the bound (full jitter). This spread is best at separating writers that
     * have conflicted.
     */
    public Duration pauseUpToBound(int failuresBefore, RandomGenerator random) {
        return Duration.ofNanos(random.nextLong(boundNanos(failuresBefore) + 1));
    }

    /** Returns a random pause between 75 and 125 percent of the bound, so that the mean pause equals the bound. */
    public Duration pauseAroundBound(int failuresBefore, RandomGenerator random) {
        return Duration.ofNanos((long) (boundNanos(failuresBefore) * random.nextDouble(0.75, 1.25)));
    }

    private long boundNanos(int failuresBefore) {
        boolean fits = failuresBefore >= 0 && failuresBefore < Long.numberOfLeadingZeros(firstNanos);
        return fits ? Math.min(longestNanos, firstNanos << failuresBefore) : longestNanos;
    }
}
