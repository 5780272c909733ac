package io.mandate.server.raft.leader;

import static io.mandate.server.raft.ReplicaStatus.NO_LEADER;

import io.mandate.server.meter.Quoted;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns that a group has had no leader for longer than an election takes, once for each cause, and reports when it has
 * one again. Thread-safe.
 */
public final class NoLeaderWarning {
    private static final Logger LOG = LoggerFactory.getLogger(NoLeaderWarning.class);

    /**
     * The minimum time without a leader before a warning. It is longer than a leader change, even on a slow machine.
     */
    private static final long AFTER_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /** The warning waits for at least this many election timeouts, because the first elections may have no winner. */
    private static final int AFTER_ELECTION_TIMEOUTS = 4;

    private final int group;
    private final KnownLeader leadership;
    private final Supplier<Electorate> electorate;
    private final long afterNanos;
    private boolean leaderless;
    private long sinceNanos;

    /** When the cause was last looked for. */
    private long polledNanos;

    /** The cause in the latest warning; empty if there was none since the last leader. */
    private String warned = "";

    /** Creates the warning of a group. */
    public NoLeaderWarning(
            int group, KnownLeader leadership, Supplier<Electorate> electorate, long electionTimeoutMillis) {
        this.group = group;
        this.leadership = leadership;
        this.electorate = electorate;
        this.afterNanos = Math.max(
                AFTER_NANOS_MIN, TimeUnit.MILLISECONDS.toNanos(AFTER_ELECTION_TIMEOUTS * electionTimeoutMillis));
    }

    /**
     * Logs a warning if one is due, or that the group has a leader again. Must be called periodically, from the group's
     * start on.
     */
    public synchronized void tick(long nowNanos) {
        long leader = leadership.leader();
        if (leader != NO_LEADER) {
            if (!warned.isEmpty()) {
                LOG.info(
                        "leader-again group={} leader={} after-seconds={}",
                        group,
                        Long.toHexString(leader),
                        seconds(nowNanos));
            }
            leaderless = false;
            warned = "";
        } else if (!leaderless) {
            leaderless = true;
            sinceNanos = nowNanos;
            polledNanos = nowNanos;
        } else if (nowNanos - polledNanos >= afterNanos) {
            polledNanos = nowNanos;
            warn(electorate.get(), nowNanos);
        }
    }

    private void warn(Electorate voters, long nowNanos) {
        String cause = voters.whyLeaderless();
        if (!cause.equals(warned)) {
            warned = cause;
            LOG.warn(
                    "no-leader group={} for-seconds={} connected={}/{} reason={}",
                    group,
                    seconds(nowNanos),
                    voters.connected(),
                    voters.voters(),
                    Quoted.of(cause));
        }
    }

    private long seconds(long nowNanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos);
    }
}
