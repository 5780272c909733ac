package io.mandate.election.internal;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the last release of each distributed lock that this process has made or waited for. A fence shows only the
 * holders that have passed it, and this shows others. Thread-safe.
 */
public final class LockReleases {
    private static final int LOCKS_MAX = 4_096;

    /** The tick of the last release by the hash of the name, with the oldest first. A collision only adds a release. */
    private static final Map<Integer, Long> TICKS = new LinkedHashMap<>();

    /** The tick of the newest release that is forgotten. */
    private static long forgotten = Ticks.NEVER;

    private LockReleases() {}

    /** Called before the next holder gets the lock. */
    public static synchronized void note(String lock) {
        TICKS.remove(lock.hashCode());
        TICKS.put(lock.hashCode(), Ticks.next());
        if (TICKS.size() > LOCKS_MAX) {
            Iterator<Long> oldest = TICKS.values().iterator();
            forgotten = oldest.next();
            oldest.remove();
        }
    }

    /** Returns whether such a release may have come after one of the {@link Ticks}. */
    public static synchronized boolean mayHaveReleasedAfter(long tick, String lock) {
        return TICKS.getOrDefault(lock.hashCode(), forgotten) > tick;
    }
}
