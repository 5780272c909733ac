package io.mandate.election.internal;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the last release of each distributed lock that this process has made or waited for. A resource's fence
 * shows only the holders that have passed that fence; this class also shows the other holders. Thread-safe.
 */
public final class LockReleases {
    private static final int LOCKS_MAX = 4_096;

    /**
     * The tick of each lock's last release, by the hash of the lock's name, oldest first. A hash collision is harmless,
     * because it only reports an extra release.
     */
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

    /** Returns whether a release of this lock may have been noted after the given tick of {@link Ticks}. */
    public static synchronized boolean mayHaveReleasedAfter(long tick, String lock) {
        return TICKS.getOrDefault(lock.hashCode(), forgotten) > tick;
    }
}
