package io.mandate.election.internal;

import java.util.concurrent.atomic.AtomicLong;

/** A logical clock, which orders the events of this process without relying on time. Thread-safe. */
public final class Ticks {
    /** Precedes every tick. */
    public static final long NEVER = 0;

    private static final AtomicLong LAST = new AtomicLong(NEVER);

    private Ticks() {}

    /** Returns a number that is larger than all that were returned before the call. */
    public static long next() {
        return LAST.incrementAndGet();
    }
}
