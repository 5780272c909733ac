package io.mandate.server.watch;

import java.time.Duration;

/**
 * The limits of watches on one node, or of one group's share of them.
 *
 * @param watchersPerStreamMax the watchers of one stream; more are refused
 * @param watchersMax the watchers of all streams; more are refused
 * @param eventsQueuedMax the applied events that wait to be sent; beyond it, watchers read them from history
 * @param bytesQueuedMax the same limit for their keys and values, in bytes
 * @param progressInterval the interval of progress notifications to an idle watcher that requested them
 */
public record WatchLimits(
        int watchersPerStreamMax,
        int watchersMax,
        int eventsQueuedMax,
        long bytesQueuedMax,
        Duration progressInterval) {

    /**
     * 10,000 watchers a stream and 200,000 in total (an apiserver has a few thousand); 100,000 events or 64 MiB, a
     * fraction of a second at full load.
     */
    public static final WatchLimits DEFAULT =
            new WatchLimits(10_000, 200_000, 100_000, 64L << 20, Duration.ofMinutes(10));

    public WatchLimits {
        if (watchersPerStreamMax < 1 || watchersMax < 1 || eventsQueuedMax < 1 || bytesQueuedMax < 1) {
            throw new IllegalArgumentException("watch limits must be 1 or more: " + watchersPerStreamMax + ", "
                    + watchersMax + ", " + eventsQueuedMax + ", " + bytesQueuedMax);
        }
        if (progressInterval.toMillis() < 100) {
            throw new IllegalArgumentException(
                    "watch progress interval (ms) " + progressInterval.toMillis() + " is below 100");
        }
    }

    /** These limits with another interval of progress notifications. */
    public WatchLimits withProgressInterval(Duration interval) {
        return new WatchLimits(watchersPerStreamMax, watchersMax, eventsQueuedMax, bytesQueuedMax, interval);
    }

    /** The share of one of several groups, so that all of them together need no more memory than one alone. */
    public WatchLimits share(int groups) {
        return new WatchLimits(
                Math.min(watchersPerStreamMax, watchersMax / groups),
                watchersMax / groups,
                eventsQueuedMax / groups,
                bytesQueuedMax / groups,
                progressInterval);
    }
}
