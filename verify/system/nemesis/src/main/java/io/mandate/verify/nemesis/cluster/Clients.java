package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.mandate.verify.faults.CheckedLoad;
import io.mandate.verify.nemesis.rig.Journal;
import java.time.Duration;

/** What a scenario demands of its cluster, through its clients. */
record Clients(CheckedLoad load, Journal journal) {
    /** Twenty election timeouts: this judges whether a cluster recovers, and not how fast. */
    static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(20);

    /** With time for several transfers of all data over a slow link, or for several elections on slow disks. */
    private static final Duration SLOW_PROGRESS_TIMEOUT = Duration.ofSeconds(40);

    /** Long enough for an election. */
    private static final Duration NAMED_WAIT = Duration.ofSeconds(6);

    /** So that 10 MB of superseded values are the most that a sound node must keep. */
    private static final int PARTS_BETWEEN_COMPACTIONS = 40;

    void requireProgress(String when) {
        long nowNanos = System.nanoTime();
        judge(holdsWithin(PROGRESS_TIMEOUT, () -> load.hasAcknowledgedSince(nowNanos)), PROGRESS_TIMEOUT, when);
    }

    /** For slow links and disks: a write may take seconds. */
    void requireSlowProgress(String when) {
        judge(load.takesWrites(SLOW_PROGRESS_TIMEOUT), SLOW_PROGRESS_TIMEOUT, when);
    }

    /**
     * For a step of a plan in which a voter is absent, and the majority needs a member that may be in doubt or
     * recovering. The fault model names that wait as the price of safety, so it is counted, and no finding.
     */
    void allowWait(String when) {
        if (load.takesWrites(NAMED_WAIT)) {
            journal.note("every group takes writes " + when);
        } else {
            journal.waited(when);
        }
    }

    /** Writes all large values anew, and compacts on the way. Returns whether the cluster took them. */
    boolean fill(String when) {
        for (int part = 0; part < CheckedLoad.BALLAST_PARTS; part++) {
            if (part % PARTS_BETWEEN_COMPACTIONS == 0 && !compact(when)) {
                return false;
            }
            if (!load.writeBallast(part, PROGRESS_TIMEOUT)) {
                judge(false, PROGRESS_TIMEOUT, when);
                return false;
            }
        }
        journal.note("the large values are written " + when);
        return true;
    }

    boolean compact(String when) {
        boolean done = load.compact(PROGRESS_TIMEOUT);
        if (!done) {
            journal.found("NO_PROGRESS: a group took no compaction for " + PROGRESS_TIMEOUT.toSeconds() + " s " + when);
        }
        return done;
    }

    private void judge(boolean progress, Duration timeout, String when) {
        if (progress) {
            journal.note("every group takes writes " + when);
        } else {
            journal.found("NO_PROGRESS: a group acknowledged no write for " + timeout.toSeconds() + " s " + when);
        }
    }
}
