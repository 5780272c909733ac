package io.mandate.verify.simulation.store;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;

/** Whether the disk of a machine fails, is slow or hangs, and until when. */
final class DiskHealth {
    private final Environment environment;

    /** The faults that have begun, and that the node has not met yet. */
    private final Set<Fault> unmet = EnumSet.noneOf(Fault.class);

    private long failsUntilNanos;
    private long slowUntilNanos;
    private long slowNanos;
    private long hangsUntilNanos;
    private boolean hasFailed;

    DiskHealth(Environment environment) {
        this.environment = environment;
    }

    private long nowNanos() {
        return environment.timeline.nowNanos();
    }

    void fail(long nanos) {
        failsUntilNanos = nowNanos() + nanos;
        unmet.add(Fault.FAILED_DISKS);
    }

    /** @param fsyncNanos how much longer each fsync takes */
    void slowDown(long nanos, long fsyncNanos) {
        slowUntilNanos = nowNanos() + nanos;
        slowNanos = fsyncNanos;
        unmet.add(Fault.SLOW_DISKS);
    }

    void hang(long nanos) {
        hangsUntilNanos = Math.max(hangsUntilNanos, nowNanos() + nanos);
        unmet.add(Fault.HUNG_DISKS);
    }

    void repair() {
        failsUntilNanos = 0;
        slowUntilNanos = 0;
        hangsUntilNanos = 0;
    }

    boolean fails() {
        return nowNanos() < failsUntilNanos;
    }

    /** Whether the running node has got an error from the disk. */
    boolean hasFailed() {
        return hasFailed;
    }

    void started() {
        hasFailed = false;
    }

    boolean hangs() {
        return nowNanos() < hangsUntilNanos;
    }

    boolean isWell() {
        return !fails() && !hangs() && nowNanos() >= slowUntilNanos;
    }

    /** A write or an fsync begins. */
    void beforeChange() throws IOException {
        if (fails()) {
            met(Fault.FAILED_DISKS);
            hasFailed = true;
            throw new IOException("Input/output error");
        }
    }

    /** How much longer than usual an fsync takes because the disk is slow. */
    long slowNanos() {
        if (nowNanos() >= slowUntilNanos) {
            return 0;
        }
        met(Fault.SLOW_DISKS);
        return slowNanos;
    }

    /** How long a thread that uses the disk now waits because it hangs. */
    long hangNanos() {
        if (!hangs()) {
            return 0;
        }
        met(Fault.HUNG_DISKS);
        return hangsUntilNanos - nowNanos();
    }

    private void met(Fault fault) {
        if (unmet.remove(fault)) {
            environment.count(fault);
        }
    }
}
