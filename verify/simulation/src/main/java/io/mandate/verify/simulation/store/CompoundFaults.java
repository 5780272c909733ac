package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import java.util.List;
import java.util.SplittableRandom;

/**
 * What operators and their platforms do to any number of machines: they put back images of some or all volumes, which
 * were taken one after the other, leave a machine down, and start a node without its volume. No file is damaged.
 */
final class CompoundFaults {
    private final Environment environment;
    private final SplittableRandom random;
    private final Cluster cluster;
    private final OldImages images;
    private final long pauseNanosMax;

    CompoundFaults(Cluster cluster) {
        this.cluster = cluster;
        this.environment = cluster.environment;
        this.random = environment.random;
        this.images = cluster.images;
        this.pauseNanosMax = (400 * MILLIS) << random.nextInt(3);
    }

    void start() {
        images.afterProof(this::perhapsLose);
        environment.timeline.in(random.nextLong(1_000 * MILLIS), this::takeImages);
        environment.timeline.in(500 * MILLIS + random.nextLong(1_000 * MILLIS), this::keepStriking);
    }

    private void takeImages() {
        for (Machine machine : environment.machines()) {
            environment.timeline.in(random.nextLong(1_000 * MILLIS), () -> {
                if (environment.isFaulty()) {
                    images.take(machine);
                }
            });
        }
    }

    private void keepStriking() {
        if (environment.isFaulty()) {
            strike(environment.anyMachine());
            environment.timeline.in(random.nextLong(pauseNanosMax), this::keepStriking);
        }
    }

    private void strike(Machine machine) {
        switch (random.nextInt(10)) {
            case 0 -> takeImages();
            case 1, 2, 3 -> leaveDown(machine);
            case 4, 5 -> putBack(machine);
            case 6, 7 -> {
                images.take(machine);
                environment.timeline.in(random.nextLong(500 * MILLIS), () -> putBack(machine));
            }
            case 8 -> startWithoutVolume(machine);
            default -> restoreAll();
        }
    }

    /** The others go on without the machine, so at most a minority is left down. */
    private void leaveDown(Machine machine) {
        long down = environment.machines().stream().filter(Machine::isKeptDown).count();
        if (down < (environment.machines().size() - 1) / 2) {
            machine.keepDown(random.nextLong(4_000 * MILLIS));
            environment.healNetwork();
            cluster.workload.burst();
        }
    }

    private void putBack(Machine machine) {
        if (environment.isFaulty() && images.machines().contains(machine)) {
            images.rollBack(machine);
            images.forgetWhatIsGone();
        }
    }

    /**
     * All volumes are restored from their images, and the nodes start in any order. The newest image is taken now: what
     * the store did after the newest one would leave no trace on any disk.
     */
    void restoreAll() {
        Machine any = environment.anyMachine();
        Machine newest = random.nextInt(4) == 0 ? any : environment.leaderOf(0).orElse(any);
        environment.tell("the store", "is restored from images, of which " + newest + " has the newest");
        environment.machines().forEach(machine -> machine.keepDown(random.nextLong(1_000 * MILLIS)));
        List<Machine> older =
                images.machines().stream().filter(other -> other != newest).toList();
        if (older.size() > environment.machines().size() / 2) {
            environment.count(Fault.RESTORED_MAJORITIES);
        }
        older.forEach(images::rollBack);
        images.forgetWhatIsGone();
    }

    private void perhapsLose(Machine checking) {
        if (environment.isFaulty()) {
            switch (random.nextInt(4)) {
                case 0 -> checking.losePower();
                case 1, 2 -> startWithoutVolume(checking);
                default -> {}
            }
        }
    }

    /** That often happens when all machines are started anew. No image from before a replacement is put back. */
    private void startWithoutVolume(Machine machine) {
        if (random.nextBoolean()) {
            environment.machines().forEach(other -> other.keepDown(random.nextLong(300 * MILLIS)));
            environment.healNetwork();
        }
        cluster.changes.startWithoutVolume(machine, random.nextLong(4_000 * MILLIS), () -> {
            images.discardAll();
            if (environment.isExcusedBy(Excuse.LATE_JOIN)) {
                images.forgetWhatIsGone(); // the operator has emptied a disk that the cluster had not given up
            }
        });
    }
}
