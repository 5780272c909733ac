package io.mandate.election.spi.retry;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Pauses between tries, which double up to a bound. They are random, because a store that fails does so for all its
 * clients at once, and they must not come back together. Immutable.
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
     * The pause after a failed try: between half of the present bound and all of it.
     *
     * @param failuresBefore how many tries in a row had failed before this one; 0 for the first failure. A negative
     *     number is taken for a counter that has overflowed, and gets the longest bound
     * @param random is asked for one number
     */
    public Duration pause(int failuresBefore, RandomGenerator random) {
        boolean fits = failuresBefore >= 0 && failuresBefore < Long.numberOfLeadingZeros(firstNanos);
        long boundNanos = fits ? Math.min(longestNanos, firstNanos << failuresBefore) : longestNanos;
        return Duration.ofNanos(boundNanos / 2 + random.nextLong(boundNanos / 2 + 1));
    }
}
