package io.mandate.election.internal.time;

import java.util.random.RandomGenerator;

/** Delays between tries that double up to a bound. */
public record Backoff(long nanosMin, long nanosMax) {
    /**
     * The delay after a failed try: between half of the present bound and all of it, so that those who failed together
     * do not try again together.
     *
     * @param failuresBefore how many tries in a row had failed before this one
     */
    public long delayNanos(int failuresBefore, RandomGenerator random) {
        long boundNanos = Math.min(nanosMax, nanosMin << Math.min(failuresBefore, 10));
        return boundNanos / 2 + random.nextLong(boundNanos / 2 + 1);
    }
}
