package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A member needs a snapshot of several parts, whose transfer outlasts elections. Meanwhile both ends stand still, are
 * cut off and crash, and the leader moves. In the end the member belongs to a bare majority, which must serve.
 */
final class SlowTransfers {
    /** The parts of a snapshot are the smaller the more groups there are. */
    static final int GROUPS = 3;

    static final int VALUE_BYTES = 50_000;

    /** The values below fill three or four parts. */
    private static final int PARTS_MAX = 4;

    private static final int VALUES_MIN = 16;
    private static final int VALUES_MAX = 26;
    private static final int DISTURBANCES_MAX = 3;

    private final Cluster cluster;
    private final Environment environment;
    private final SplittableRandom random;
    private final long timeoutNanos;
    private final long partNanos;
    private final int group;
    private int disturbancesLeft;

    SlowTransfers(Cluster cluster) {
        this.cluster = cluster;
        this.environment = cluster.environment;
        this.random = environment.random;
        this.timeoutNanos = environment.electionTimeoutNanos();
        this.partNanos = (long) (timeoutNanos * random.nextDouble(0.4, 1.5));
        this.group = random.nextInt(GROUPS);
    }

    void run() {
        Machine behind = environment.anyMachine();
        environment.slowDownTransfers(partNanos, this::partSent);
        cluster.start(() -> {});
        cluster.runFor(random.nextLong(500));
        behind.keepDown(Machine.FOR_GOOD);
        cluster.workload.groups().get(group).clients().fill(random.nextInt(VALUES_MIN, VALUES_MAX), VALUE_BYTES);
        cluster.runFor(1_500);
        environment.heal();
        cluster.workload.burst();
        cluster.runFor(1_000);
        cluster.workload.slowDown();

        List<Machine> others = new ArrayList<>(environment.machines());
        others.remove(behind);
        for (int left = others.size() / 2; left > 0; left--) {
            others.remove(random.nextInt(others.size())).keepDown(Machine.FOR_GOOD);
        }
        disturbancesLeft = random.nextInt(DISTURBANCES_MAX + 1);
        // Each disturbance can cost its own time, an election and a transfer. A new leader begins another transfer.
        long allowedNanos = (disturbancesLeft + 2) * (PARTS_MAX * partNanos + 6 * timeoutNanos);
        behind.release();
        cluster.progress.requireDespite(Machine::isKeptDown, allowedNanos);

        disturbancesLeft = 0;
        environment.slowDownTransfers(0, (from, to) -> {});
        environment.machines().forEach(Machine::release);
        cluster.finish(() -> true);
    }

    private void partSent(Machine from, Machine to) {
        if (disturbancesLeft > 0 && random.nextBoolean()) {
            disturbancesLeft--;
            environment.timeline.in(random.nextLong(partNanos), () -> disturb(random.nextInt(3) == 0 ? from : to));
        }
    }

    private void disturb(Machine machine) {
        long nanos = random.nextLong(3 * timeoutNanos);
        switch (random.nextInt(6)) {
            case 0 -> machine.kill();
            case 1 -> {
                environment.cutOff(machine, random.nextBoolean());
                environment.timeline.in(nanos, environment::healNetwork);
            }
            case 2 -> environment.moveLeader(group, environment.anyMachine());
            default -> machine.pause(nanos + 100 * MILLIS);
        }
    }
}
