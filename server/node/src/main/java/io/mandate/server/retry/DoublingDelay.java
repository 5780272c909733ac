package io.mandate.server.retry;

/**
 * An exponential back-off without jitter, in the unit of its two times. The node has its own, because only its console
 * may use the election library.
 *
 * @param first the delay after the first failure; above zero
 * @param longest the delay at which the doubling stops
 */
public record DoublingDelay(long first, long longest) {
    /** The delay after a failure that follows {@code failuresBefore} others, which is zero or more. */
    public long after(int failuresBefore) {
        return failuresBefore < Long.numberOfLeadingZeros(first) ? Math.min(longest, first << failuresBefore) : longest;
    }
}
