package io.mandate.server.retry;

/**
 * An exponential back-off without jitter. Its delays are in whatever unit {@code first} and {@code longest} are. The
 * node does not use the election library's back-off, because only the node's console may depend on that library.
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
