package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.server.raft.group.RaftReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the faults of disks within the fault model: they strike a minority of the voters, and a machine belongs to that
 * minority until it is repaired. It is repaired when its disk works and has no flipped bit, and it has applied, as the
 * member that it shall be, more than any log held when it came back, and its log is not possibly truncated. A node that
 * refuses to start gets an empty disk.
 *
 * <p>Each healthy member must serve despite the minority, within ten election timeouts plus the time to reconnect. No
 * fault waits for another one to be noticed.
 */
final class Minority {
    private static final long TEND_NANOS = 100 * MILLIS;

    private static final class Victim {
        Machine machine;
        boolean replacing;

        /** By group, the last index of any log when the machine was last seen to be faulty. */
        long @Nullable [] lastIndexes;

        Victim(Machine machine) {
            this.machine = machine;
        }
    }

    private final Environment environment;
    private final MemberChanges changes;
    private final int victimsMax;
    private final List<Victim> victims = new ArrayList<>();

    /** Whether the operator replaces a disk while the faults go on, or only after them. */
    private final boolean attentive;

    private boolean healed;

    Minority(Environment environment, MemberChanges changes) {
        this.environment = environment;
        this.changes = changes;
        this.victimsMax = (environment.machines().size() - 1) / 2;
        this.attentive = environment.random.nextBoolean();
        tend();
    }

    /** A machine whose disk may get a fault now. Faults of a leader do the most harm, so one is often preferred. */
    Optional<Machine> pick() {
        if (victims.size() == victimsMax) {
            Victim victim = victims.get(environment.random.nextInt(victims.size()));
            return victim.replacing ? Optional.empty() : Optional.of(victim.machine);
        }
        Machine any = environment.anyMachine();
        Machine picked = environment.random.nextBoolean()
                ? any
                : environment
                        .leaderOf(environment.random.nextInt(environment.settings.groups()))
                        .orElse(any);
        return Optional.of(picked).filter(machine -> machine.isInitialized() && !machine.isRetired());
    }

    /** A fault strikes a machine that was {@linkplain #pick picked} in this instant. */
    void add(Machine machine) {
        victim(machine).lastIndexes = null;
    }

    private Victim victim(Machine machine) {
        return find(machine).orElseGet(() -> {
            Victim victim = new Victim(machine);
            victims.add(victim);
            return victim;
        });
    }

    private Optional<Victim> find(Machine machine) {
        return victims.stream().filter(victim -> victim.machine == machine).findFirst();
    }

    boolean contains(Machine machine) {
        return find(machine).isPresent();
    }

    /** Whether a fault may strike this machine now. */
    boolean admits(Machine machine) {
        return !machine.isRetired() && (victims.size() < victimsMax || contains(machine));
    }

    /** The disk of a machine that was picked is lost. */
    void replace(Machine machine) {
        Victim victim = victim(machine);
        victim.replacing = true;
        victim.lastIndexes = null;
        changes.replace(machine, successor -> {
            victim.machine = successor;
            victim.replacing = false;
        });
    }

    /** Disks work again, and those on which a node refuses to start are replaced. Flipped bits stay. */
    void heal() {
        healed = true;
        for (Victim victim : victims) {
            if (victim.machine.health().hangs()) {
                victim.machine.losePower();
            }
            victim.machine.health().repair();
        }
    }

    boolean isReplacing() {
        return victims.stream().anyMatch(victim -> victim.replacing);
    }

    private void tend() {
        for (Victim victim : List.copyOf(victims)) {
            Machine machine = victim.machine;
            if (victim.replacing) {
                continue;
            }
            if (machine.refusesToStart() && (attentive || healed)) {
                replace(machine);
            } else if (isRepaired(victim)) {
                environment.tell(machine, "is repaired");
                machine.setDamaged(false);
                victims.remove(victim);
            }
        }
        environment.timeline.in(TEND_NANOS, this::tend);
    }

    private boolean isRepaired(Victim victim) {
        Machine machine = victim.machine;
        NodeProcess process = machine.process();
        if (!machine.health().isWell() || machine.damage().hasFlippedBits()) {
            victim.lastIndexes = null;
            return false;
        }
        if (process == null) {
            return false;
        }
        long[] lastIndexes = victim.lastIndexes;
        if (lastIndexes == null) {
            victim.lastIndexes = environment.checkers.stream()
                    .mapToLong(GroupChecker::highestIndex)
                    .toArray();
            return false;
        }
        boolean learner = process.driver().members().members().isLearner(machine.id());
        for (RaftReplica replica : process.driver().replicas()) {
            if (replica.status().appliedIndex() <= lastIndexes[replica.group()]
                    || process.isPossiblyTruncated(replica.group())
                    || !(learner || replica.appliedConfiguration().isVoter(machine.id()))) {
                return false;
            }
        }
        return true;
    }
}
