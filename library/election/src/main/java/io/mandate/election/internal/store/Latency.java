package io.mandate.election.internal.store;

import io.mandate.election.internal.time.Moment;
import org.jspecify.annotations.Nullable;

/** How long a store takes to answer when no other request is in the way. Confined to a loop. */
public final class Latency {
    /** A store that has become slower for good is not taken for overloaded after one to two such periods. */
    private static final long PERIOD_NANOS = 30_000_000_000L;

    private long leastNanos = Long.MAX_VALUE;
    private long leastBeforeNanos = Long.MAX_VALUE;
    private @Nullable Moment periodBegan;

    /** The latency of a store that has not answered yet. */
    public Latency() {}

    /** Takes the time of an answer, and returns the least one of late. */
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
