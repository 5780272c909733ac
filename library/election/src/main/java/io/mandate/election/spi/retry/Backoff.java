package io.mandate.election.spi.retry;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Pauses between tries, which double up to a bound. They are random, because a store that fails does so for all its
 * clients at once, and they must not come back together. The methods differ in how they spread a pause around its
 * {@link #bound}. Immutable.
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
     * Pauses whose bound begins at {@code first} and doubles until it is {@code longest}.
     *
     * @param first above zero
     * @param longest from {@code first} to a day
     * @throws IllegalArgumentException if one is out of its bounds
     */
    public static Backoff between(Duration first, Duration longest) {
        if (first.compareTo(Duration.ZERO) <= 0 || longest.compareTo(first) < 0 || longest.compareTo(PAUSE_MAX) > 0) {
            throw new IllegalArgumentException("pauses cannot grow from " + first + " to " + longest
                    + ": choose a first one above zero, and a longest one between that and " + PAUSE_MAX);
        }
        return new Backoff(first.toNanos(), longest.toNanos());
    }

    /**
     * As {@link #between}, for times that were measured or computed. Either may be zero, and a {@code firstNanos} above
     * {@code longestNanos} is cut to it.
     *
     * @throws IllegalArgumentException if one is negative, or if {@code longestNanos} is {@link Long#MAX_VALUE}
     */
    public static Backoff ofNanos(long firstNanos, long longestNanos) {
        if (firstNanos < 0 || longestNanos < 0 || longestNanos == Long.MAX_VALUE) {
            throw new IllegalArgumentException("pauses cannot grow from " + firstNanos + " to " + longestNanos
                    + " ns: choose times from zero on, and below Long.MAX_VALUE");
        }
        return new Backoff(firstNanos, longestNanos);
    }

    /**
     * The bound of the pause after a failed try, which is also the pause for a caller that needs no jitter.
     *
     * @param failuresBefore how many tries in a row had failed before this one; 0 for the first failure. A negative
     *     number is taken for a counter that has overflowed, and gets the longest bound
     */
    public Duration bound(int failuresBefore) {
        return Duration.ofNanos(boundNanos(failuresBefore));
    }

    /**
     * The pause after a failed try: between half of the present bound and all of it.
     *
     * @param failuresBefore as for {@link #bound}
     * @param random is asked for one number
     */
    public Duration pause(int failuresBefore, RandomGenerator random) {
        long boundNanos = boundNanos(failuresBefore);
        return Duration.ofNanos(boundNanos / 2 + random.nextLong(boundNanos / 2 + 1));
    }

    /** As {@link #pause}, between zero and the bound (full jitter). That separates writers that have collided best. */
    public Duration pauseUpToBound(int failuresBefore, RandomGenerator random) {
        return Duration.ofNanos(random.nextLong(boundNanos(failuresBefore) + 1));
    }

    /** As {@link #pause}, from a quarter below the bound to a quarter above it, so that the mean is the bound. */
    public Duration pauseAroundBound(int failuresBefore, RandomGenerator random) {
        return Duration.ofNanos((long) (boundNanos(failuresBefore) * random.nextDouble(0.75, 1.25)));
    }

    private long boundNanos(int failuresBefore) {
        boolean fits = failuresBefore >= 0 && failuresBefore < Long.numberOfLeadingZeros(firstNanos);
        return fits ? Math.min(longestNanos, firstNanos << failuresBefore) : longestNanos;
    }
}
