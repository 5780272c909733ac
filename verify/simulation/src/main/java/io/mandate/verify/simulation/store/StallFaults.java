package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import java.util.SplittableRandom;

/** The disks of a minority fail, are slow and hang: at first for a while, and at last until everything heals. */
final class StallFaults {
    private final Environment environment;
    private final SplittableRandom random;
    private final Minority minority;

    StallFaults(Environment environment, Minority minority) {
        this.environment = environment;
        this.random = environment.random;
        this.minority = minority;
    }

    void start() {
        if (environment.isFaulty()) {
            minority.pick().ifPresent(machine -> strike(machine, random.nextLong(1_500 * MILLIS)));
            environment.timeline.in(random.nextLong(1_500 * MILLIS), this::start);
        }
    }

    /** Returns when the fault has begun. Before it, the disk is often slow for a while, as a failing one is. */
    void strikeForGood() {
        minority.pick().ifPresent(machine -> {
            if (random.nextBoolean()) {
                slowDown(machine, Machine.FOR_GOOD);
                environment.timeline.runUntil(environment.timeline.nowNanos() + random.nextLong(1_000 * MILLIS));
            }
            strike(machine, Machine.FOR_GOOD);
        });
    }

    private void strike(Machine machine, long nanos) {
        minority.add(machine);
        switch (random.nextInt(4)) {
            case 0 -> {
                environment.tell(machine, "has a disk that fails for " + nanos / MILLIS + " ms");
                machine.health().fail(nanos);
            }
            case 1 -> slowDown(machine, nanos);
            default -> {
                environment.tell(machine, "has a disk that hangs for " + nanos / MILLIS + " ms");
                machine.health().hang(nanos);
            }
        }
    }

    private void slowDown(Machine machine, long nanos) {
        long fsyncNanos = (5 * MILLIS) << random.nextInt(6);
        environment.tell(machine, "has a disk that needs " + fsyncNanos / MILLIS + " ms for an fsync");
        minority.add(machine);
        machine.health().slowDown(nanos, fsyncNanos);
    }
}
