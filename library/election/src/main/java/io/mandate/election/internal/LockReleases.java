package io.mandate.election.internal;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers when this process last released each distributed lock. A fence shows only the holders that have passed it,
 * and this shows the other holders in this process. Thread-safe.
 */
public final class LockReleases {
    private static final int LOCKS_MAX = 4_096;

    /** The tick of the last release by the hash of the name, with the oldest first. A collision only adds a release. */
    private static final Map<Integer, Long> TICKS = new LinkedHashMap<>();

    /** The tick of the newest release that is forgotten. */
    private static long forgotten = Ticks.NEVER;

    private LockReleases() {}

    /** Called before the store learns of the release, so that the next holder finds it. */
    public static synchronized void note(String lock) {
        TICKS.remove(lock.hashCode());
        TICKS.put(lock.hashCode(), Ticks.next());
        if (TICKS.size() > LOCKS_MAX) {
            Iterator<Long> oldest = TICKS.values().iterator();
            forgotten = oldest.next();
            oldest.remove();
        }
    }

    /** Returns whether this process may have released the lock after one of the {@link Ticks}. */
    public static synchronized boolean mayHaveReleasedAfter(long tick, String lock) {
        return TICKS.getOrDefault(lock.hashCode(), forgotten) > tick;
    }
}
