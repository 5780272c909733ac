package io.mandate.election.internal.stores.requests;

import io.mandate.election.internal.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * Estimates a store's latency without queueing, as the minimum of its recent response times. A {@link SendWindow} uses
 * it as its baseline. Confined to a loop.
 */
public final class Latency {
    /** Old minimums expire after one or two such periods, so the baseline adapts if a store becomes slower for good. */
    private static final long PERIOD_NANOS = 30_000_000_000L;

    private long leastNanos = Long.MAX_VALUE;
    private long leastBeforeNanos = Long.MAX_VALUE;
    private @Nullable Moment periodBegan;

    /** Creates an estimate without any samples. */
    public Latency() {}

    /** Records a response time, and returns the recent minimum. */
    long leastNanos(long nanos, Moment now) {
        if (periodBegan == null || now.nanosSince(periodBegan) > PERIOD_NANOS) {
            periodBegan = now;
            leastBeforeNanos = leastNanos;
            leastNanos = Long.MAX_VALUE;
        }
        leastNanos = Math.min(leastNanos, nanos);
        return Math.min(leastNanos, leastBeforeNanos);
    }
}
