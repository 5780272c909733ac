package io.mandate.election.internal.time;

import org.jspecify.annotations.Nullable;

/** A rate limiter for a recurring warning, which allows it at most once a minute. Not thread-safe. */
public final class Seldom {
    private static final long PAUSE_NANOS = 60_000_000_000L;

    private @Nullable Moment last;

    /** Creates a limiter that allows the first warning at once. */
    public Seldom() {}

    /** Whether to warn now. */
    public boolean allows(Moment now) {
        if (last != null && now.nanosSince(last) < PAUSE_NANOS) {
            return false;
        }
        last = now;
        return true;
    }
}
