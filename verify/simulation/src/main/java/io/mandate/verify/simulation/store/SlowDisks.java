package io.mandate.verify.simulation.store;

import java.util.SplittableRandom;

/**
 * All disks become slow at once, as on shared storage, and stay so. The store must serve, and must serve again after it
 * has lost a leader. Both may take a number of fsyncs longer than usual.
 */
final class SlowDisks {
    /** A vote, the leader's first entry and a write take two fsyncs each. The rest is for elections that fail. */
    private static final int FSYNCS_MAX = 30;

    private SlowDisks() {}

    static void run(Cluster cluster) {
        Environment environment = cluster.environment;
        SplittableRandom random = environment.random;
        // A write may wait for two fsyncs, and must not exceed the request timeout by that alone.
        long fsyncNanos = Math.min(
                (long) (0.3 * Math.pow(10, random.nextDouble()) * environment.electionTimeoutNanos()),
                environment.settings.requestTimeoutMillis() * Environment.MILLIS / 3);
        cluster.start(cluster.changes::grow);
        cluster.runFor(random.nextLong(1_500));
        environment.tell("the disks", "need up to " + fsyncNanos / Environment.MILLIS + " ms for an fsync");
        for (Machine machine : environment.machines()) {
            machine.health().slowDown(Machine.FOR_GOOD, fsyncNanos - random.nextLong(fsyncNanos / 5));
        }
        cluster.workload.slowDown();
        cluster.runFor(random.nextLong(1_500));
        environment.heal();
        cluster.progress.requireDespite(Machine::isKeptDown, FSYNCS_MAX * fsyncNanos);

        environment.leaderOf(random.nextInt(environment.settings.groups())).ifPresent(leader -> {
            if (random.nextInt(3) == 0) {
                leader.losePower();
            }
            leader.keepDown(Machine.FOR_GOOD);
            environment.count(Fault.LEADERS_LOST_ON_SLOW_DISKS);
        });
        cluster.progress.requireDespite(Machine::isKeptDown, FSYNCS_MAX * fsyncNanos);

        for (Machine machine : environment.machines()) {
            machine.health().repair();
            machine.release();
        }
        cluster.finish(() -> true);
    }
}
