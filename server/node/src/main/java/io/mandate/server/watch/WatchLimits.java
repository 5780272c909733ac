package io.mandate.server.watch;

import java.time.Duration;

/**
 * The limits for the watches on one node, or for one group's share of them. A node lowers the two queue limits if its
 * heap is too small for them.
 *
 * @param watchersPerStreamMax the maximum number of watchers on one stream; further watchers are refused
 * @param watchersMax the maximum number of watchers on all streams together; further watchers are refused
 * @param eventsQueuedMax the maximum number of events that are queued for sending. Watchers that fall further behind
 *     read events from the history
 * @param bytesQueuedMax the maximum size of the keys and values of the queued events, in bytes
 * @param progressInterval the interval between progress notifications to an idle watcher that requested them, at least
 *     100 ms
 * @apiNote For applications.
 */
public record WatchLimits(
        int watchersPerStreamMax,
        int watchersMax,
        int eventsQueuedMax,
        long bytesQueuedMax,
        Duration progressInterval) {

    /**
     * The defaults: 10,000 watchers on a stream and 200,000 in total, a queue of 100,000 events or 64 MiB, and a
     * progress notification every 10 minutes. For comparison, a Kubernetes API server has a few thousand watchers, and
     * the queue holds a fraction of a second at full load.
     */
    public static final WatchLimits DEFAULT =
            new WatchLimits(10_000, 200_000, 100_000, 64L << 20, Duration.ofMinutes(10));

    /**
     * Creates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public WatchLimits {
        if (watchersPerStreamMax < 1 || watchersMax < 1 || eventsQueuedMax < 1 || bytesQueuedMax < 1) {
            throw new IllegalArgumentException("watch limits must be 1 or more: " + watchersPerStreamMax
                    + " watchers per stream, " + watchersMax + " watchers in total, " + eventsQueuedMax
                    + " queued events, " + bytesQueuedMax + " queued bytes");
        }
        if (progressInterval.toMillis() < 100) {
            throw new IllegalArgumentException(
                    "watch progress interval (ms) " + progressInterval.toMillis() + " is below 100");
        }
    }

    /** Returns a copy with another interval between progress notifications. */
    public WatchLimits withProgressInterval(Duration interval) {
        return new WatchLimits(watchersPerStreamMax, watchersMax, eventsQueuedMax, bytesQueuedMax, interval);
    }

    /**
     * Returns one group's equal share of these limits, so that all groups together use no more memory than a single
     * group would.
     */
    public WatchLimits share(int groups) {
        return new WatchLimits(
                Math.min(watchersPerStreamMax, watchersMax / groups),
                watchersMax / groups,
                eventsQueuedMax / groups,
                bytesQueuedMax / groups,
                progressInterval);
    }
}
