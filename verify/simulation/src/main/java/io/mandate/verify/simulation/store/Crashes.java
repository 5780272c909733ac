package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import java.util.SplittableRandom;

/**
 * The faults that may strike any number of machines, in every profile: nodes crash, stop, stand still and lose power in
 * the middle of a write, the network is cut, and leaders move. An operator starts the machines that are down.
 */
final class Crashes {
    private final Environment environment;
    private final SplittableRandom random;
    private final Workload workload;
    private final long pauseNanosMax;
    private final Runnable changeMembers;

    /** @param changeMembers asks for any change of the members that the profile allows */
    Crashes(Environment environment, Workload workload, Runnable changeMembers) {
        this.environment = environment;
        this.random = environment.random;
        this.workload = workload;
        this.changeMembers = changeMembers;
        // Compound faults are crashes too, and do harm only to a store that has worked in between.
        int calm = environment.profile == Profile.MISHAPS ? 4 : 1;
        this.pauseNanosMax = calm * (random.nextInt(3) == 0 ? 100 * MILLIS : 600 * MILLIS);
    }

    void start() {
        operate();
        disturb();
    }

    private void operate() {
        environment.anyMachine().start();
        environment.timeline.in(random.nextLong(200 * MILLIS), this::operate);
    }

    private void disturb() {
        if (!environment.isFaulty()) {
            return;
        }
        disturb(environment.anyMachine());
        environment.timeline.in(random.nextLong(pauseNanosMax), this::disturb);
    }

    private void disturb(Machine machine) {
        switch (random.nextInt(16)) {
            case 0, 1 -> machine.kill();
            case 2 -> machine.losePower();
            case 3, 4 -> machine.losePowerAfter(random.nextLong(2L << random.nextInt(8)));
            case 5 -> environment.machines().forEach(Machine::losePower);
            case 6 -> machine.pause(random.nextLong(1_500 * MILLIS));
            case 7 -> environment.cutOff(machine, random.nextBoolean());
            case 8 -> environment.cut(machine.id(), environment.anyMachine().id());
            case 9, 10 -> environment.healNetwork();
            case 11 -> machine.stop(() -> {});
            case 12, 13 -> changeMembers.run();
            case 14 -> workload.burst();
            default -> environment.moveLeader(random.nextInt(environment.settings.groups()), machine);
        }
    }
}
