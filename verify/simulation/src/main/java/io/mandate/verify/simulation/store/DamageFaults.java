package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.verify.simulation.disk.DiskDamage;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The disks of a minority flip bits in any file, at rest and under a running node, lose tails and files, or all. */
final class DamageFaults {
    /** Headers and trailers are a small part of a file, and say the most. */
    private static final int EDGE_BYTES = 48;

    /** The head of a log, its tail markers and its first batches. */
    private static final int YOUNG_LOG_BYTES = 4_096;

    /** Three passes of a node's scrub: an entry that is not applied yet keeps a damaged segment until the next. */
    private static final long SCRUB_NANOS_MAX = 40_000 * MILLIS;

    private final Environment environment;
    private final SplittableRandom random;
    private final Workload workload;
    private final Minority minority;
    private final OldImages images;
    private final long pauseNanosMax;
    private boolean stopped;

    DamageFaults(Environment environment, Workload workload, Minority minority, OldImages images) {
        this.workload = workload;
        this.environment = environment;
        this.random = environment.random;
        this.minority = minority;
        this.images = images;
        this.pauseNanosMax = (500 * MILLIS) << random.nextInt(3);
    }

    /** The first fault waits until there is something to lose. */
    void start() {
        images.afterProof(this::perhapsLose);
        environment.timeline.in(random.nextLong(1_500 * MILLIS), this::takeImage);
        environment.timeline.in(1_000 * MILLIS + random.nextLong(2_000 * MILLIS), this::keepStriking);
    }

    void stop() {
        stopped = true;
    }

    /** At rest, a node that has run for long enough has healed its files: it must start on them again. */
    void requireScrubbed() {
        List<Machine> rotten = environment.members().stream()
                .filter(machine -> machine.damage().hasFlippedBits())
                .toList();
        long untilNanos = environment.timeline.nowNanos() + SCRUB_NANOS_MAX;
        while (environment.timeline.nowNanos() < untilNanos
                && rotten.stream().anyMatch(machine -> machine.damage().hasFlippedBits())) {
            environment.timeline.runUntil(environment.timeline.nowNanos() + 1_000 * MILLIS);
        }
        for (Machine machine : rotten) {
            if (machine.process() != null) {
                machine.kill();
                machine.setDamaged(false);
                machine.start();
                environment.timeline.requireNoViolation();
                environment.count(Fault.SCRUBBED_DISKS);
            }
        }
    }

    private void keepStriking() {
        if (!stopped) {
            long lagNanos = environment.isFaulty() && random.nextBoolean() ? random.nextLong(800 * MILLIS) : 0;
            if (lagNanos > 0) {
                leaveBehind(environment.anyMachine());
            }
            environment.timeline.in(lagNanos, this::strike);
            environment.timeline.in(lagNanos + random.nextLong(pauseNanosMax), this::keepStriking);
        }
    }

    /** Damage does harm when a healthy member lacks what the damaged one had, or needs its snapshot. */
    private void leaveBehind(Machine machine) {
        if (!environment.leaderOf(0).equals(Optional.of(machine))) {
            environment.healNetwork();
            environment.cutOff(machine, false);
            workload.burst();
        }
    }

    private void strike() {
        if (stopped) {
            return;
        }
        if (random.nextInt(4) == 0) {
            images.machines().stream().filter(minority::admits).findFirst().ifPresent(this::rollBack);
            takeImage();
        } else {
            minority.pick().ifPresent(this::strike);
            if (random.nextBoolean()) {
                environment.healNetwork();
            }
        }
    }

    /** Of any disk that is whole, unless there is one already. */
    private void takeImage() {
        Machine machine = environment.anyMachine();
        if (images.machines().isEmpty() && !minority.contains(machine)) {
            images.take(machine);
        }
    }

    private void rollBack(Machine machine) {
        minority.add(machine);
        images.rollBack(machine);
        machine.setDamaged(true);
        machine.heal();
    }

    private void perhapsLose(Machine checking) {
        if (environment.isFaulty() && random.nextInt(4) > 0) {
            checking.losePower();
            environment.healNetwork();
        }
    }

    private void strike(Machine machine) {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> flip(machine);
            case 3, 4 -> atRest(machine, () -> flip(machine));
            case 5, 6, 7 -> atRest(machine, () -> loseTail(machine));
            case 8 -> atRest(machine, () -> loseFile(machine));
            default -> minority.replace(machine);
        }
    }

    /**
     * Ends the node in any way, and damages its files. Sometimes the others crash as it comes back, as after a failure
     * of the whole site: the damaged node then has a say in the election.
     */
    private void atRest(Machine machine, Runnable damage) {
        Runnable ended = () -> {
            if (!stopped && minority.admits(machine)) {
                damage.run();
                if (environment.isFaulty() && random.nextBoolean()) {
                    environment.machines().forEach(Machine::kill);
                    environment.healNetwork();
                }
            }
        };
        switch (machine.process() == null ? 0 : random.nextInt(4)) {
            case 0 -> machine.kill();
            case 1 -> machine.losePower();
            default -> {
                machine.stop(ended);
                return;
            }
        }
        ended.run();
    }

    /** Marks the machine as damaged, and returns any of its files; an empty path if it has none. */
    private String anyFile(Machine machine) {
        List<String> files = machine.damage().files();
        if (files.isEmpty()) {
            return "";
        }
        minority.add(machine);
        machine.setDamaged(true);
        return files.get(random.nextInt(files.size()));
    }

    private void flip(Machine machine) {
        String file = anyFile(machine);
        if (!file.isEmpty()) {
            DiskDamage damage = machine.damage();
            int bytes = damage.usedBytes(file);
            int edge = random.nextInt(Math.min(bytes, EDGE_BYTES));
            int position = switch (random.nextInt(3)) {
                case 0 -> edge;
                case 1 -> bytes - 1 - edge;
                default -> random.nextInt(bytes);
            };
            environment.tell(machine, "has a flipped bit in byte " + position + " of " + bytes + " of " + file);
            damage.flip(file, position, random.nextInt(Byte.SIZE), () -> environment.count(Fault.FLIPPED_BITS));
        }
    }

    private void loseTail(Machine machine) {
        String file = anyFile(machine);
        if (!file.isEmpty()) {
            int bytes = machine.damage().usedBytes(file);
            int lost = 1 + random.nextInt(Math.min(bytes, 64 << random.nextInt(8)));
            environment.tell(machine, "loses the last " + lost + " of " + bytes + " bytes of " + file);
            // Zeros from the tail markers on would look like a power failure in the first writes of a log.
            boolean zeroed = random.nextBoolean() && !(file.endsWith("0001.log") && bytes < YOUNG_LOG_BYTES);
            machine.damage().loseTail(file, bytes - lost, zeroed);
            environment.count(Fault.LOST_TAILS);
        }
    }

    private void loseFile(Machine machine) {
        String file = anyFile(machine);
        if (!file.isEmpty()) {
            environment.tell(machine, "loses " + file);
            machine.damage().lose(file);
            environment.count(Fault.LOST_FILES);
        }
    }
}
