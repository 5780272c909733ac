package io.mandate.election.internal;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the last release of each distributed lock that this process has made or waited for. Guards use it to find
 * out whether data that was read earlier may be stale. A resource's fence reveals only the holders that have passed
 * that fence, while a release also reveals a holder that has written without the fence. Thread-safe.
 */
public final class LockReleases {
    private static final int LOCKS_MAX = 4_096;

    /**
     * The tick of each lock's last release, by the hash of the lock's name, oldest first. A hash collision is harmless,
     * because it only reports an extra release.
     */
    private static final Map<Integer, Long> TICKS = new LinkedHashMap<>();

    /**
     * The tick of the newest release that was evicted from the map. It stands in for every lock that is not in the map.
     */
    private static long forgotten = Ticks.NEVER;

    private LockReleases() {}

    /** Records a release of the lock. Must be called before the next holder gets the lock. */
    public static synchronized void note(String lock) {
        TICKS.remove(lock.hashCode());
        TICKS.put(lock.hashCode(), Ticks.next());
        if (TICKS.size() > LOCKS_MAX) {
            Iterator<Long> oldest = TICKS.values().iterator();
            forgotten = oldest.next();
            oldest.remove();
        }
    }

    /** Returns whether a release of this lock may have been noted after the given tick of {@link Ticks}. */
    public static synchronized boolean mayHaveReleasedAfter(long tick, String lock) {
        return TICKS.getOrDefault(lock.hashCode(), forgotten) > tick;
    }
}
