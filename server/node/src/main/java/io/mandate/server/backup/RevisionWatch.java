package io.mandate.server.backup;

import io.mandate.keyspace.Keyspace;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.raft.Replica;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns, in the log and by a metric, when a group's revision is higher than the one that {@code RevisionClock} derives
 * from the current time. A restore continues from the derived revision, so it would then repeat fencing tokens. Writes
 * are not throttled, because a system clock that is set back would then stop the store.
 */
public final class RevisionWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RevisionWatch.class);

    private static final int CHECKS_PER_LINE = 600;

    private final Supplier<List<Keyspace>> groups;
    private final InstantSource clock;

    /** Used by the scheduler's thread only. */
    private int quietChecksLeft;

    RevisionWatch(Supplier<List<Keyspace>> groups, InstantSource clock) {
        this.groups = groups;
        this.clock = clock;
    }

    /** Checks once a second, until the scheduler ends. */
    public static void start(
            List<? extends Replica> replicas, ScheduledExecutorService scheduler, TextMetrics metrics) {
        RevisionWatch watch =
                new RevisionWatch(() -> replicas.stream().map(Replica::keyspace).toList(), InstantSource.system());
        metrics.gauge(
                "mandate_revisions_ahead_of_clock",
                "How many revisions of a group a restore at this time would repeat; 0 if all is well.",
                Labels.NONE,
                () -> (double) watch.revisionsAhead());
        scheduler.scheduleWithFixedDelay(watch::check, 1, 1, TimeUnit.SECONDS);
    }

    /**
     * The largest number of revisions by which a group is ahead of its clock. The time is read after the revision, so
     * that a restore that has just finished causes no false alarm.
     */
    long revisionsAhead() {
        long most = 0;
        for (Keyspace group : groups.get()) {
            long revision = group.revision();
            long nowMicros = ClockCheck.micros(clock.instant());
            most = Math.max(
                    most,
                    revision
                            - group.revisionClock()
                                    .covering(revision, nowMicros)
                                    .at(nowMicros));
        }
        return most;
    }

    void check() {
        long ahead = revisionsAhead();
        if (quietChecksLeft > 0) {
            quietChecksLeft--;
        } else if (ahead > 0) {
            quietChecksLeft = CHECKS_PER_LINE;
            LOG.warn(
                    "revisions-ahead-of-clock revisions={} cause=\"this machine's clock is behind, or a group makes"
                            + " more than 100,000 revisions a second\" remedy=\"set the clock; while this lasts, {}\"",
                    ahead,
                    ClockCheck.ABOVE_TOKEN);
        }
    }
}
