package io.mandate.verify.simulation.store;

import static io.mandate.verify.simulation.store.Environment.MILLIS;

import io.mandate.verify.simulation.timeline.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A store is lost several times. Each time an operator makes a new one, seconds or weeks later, with correct clocks:
 * from any backup of any earlier store, or from one survivor. Its revisions, and so its fencing tokens, must be above
 * all that were ever given out (E1).
 */
final class Disasters {
    private final SplittableRandom random;
    private final Function<Environment.Origin, Cluster> create;
    private final List<StoreCopy> backups = new ArrayList<>();

    /** By group, the highest revision of all stores that were lost. */
    private final List<Long> highestRevisions = new ArrayList<>();

    Disasters(SplittableRandom random, Function<Environment.Origin, Cluster> create) {
        this.random = random;
        this.create = create;
    }

    void run(Cluster first) {
        first.environment.checkers.forEach(checker -> highestRevisions.add(0L));
        Cluster cluster = first;
        for (int left = random.nextInt(2, 5); left > 0; left--) {
            live(cluster);
            if (backups.isEmpty()) {
                break;
            }
            cluster.workload.check();
            requireGrowingTokens(cluster.environment);
            cluster = create.apply(nextOrigin(cluster.environment));
            if (left == 1) {
                live(cluster);
            }
        }
        cluster.finish(() -> true);
        requireGrowingTokens(cluster.environment);
    }

    private void live(Cluster cluster) {
        Environment environment = cluster.environment;
        cluster.start(cluster.changes::grow);
        for (int left = 3; left > 0; left--) {
            cluster.runFor(200 + random.nextLong(600));
            copy(environment).ifPresent(backups::add);
        }
        cluster.runFor(random.nextLong(300));
    }

    /** Of any node, however far it is behind. */
    private static Optional<StoreCopy> copy(Environment environment) {
        return Optional.ofNullable(environment.anyMachine().process())
                .flatMap(process -> StoreCopy.of(process, environment.wallMicros()));
    }

    private Environment.Origin nextOrigin(Environment lost) {
        Optional<StoreCopy> survivor = random.nextInt(3) == 0 ? copy(lost) : Optional.empty();
        lost.count(survivor.isPresent() ? Fault.FORCED_CLUSTERS : Fault.RESTORES);
        long outageNanos = 1_000 * MILLIS + random.nextLong((1_000 * MILLIS) << random.nextInt(22));
        lost.tell("the store", "is lost for " + outageNanos / MILLIS + " ms");
        return new Environment.Origin(
                lost.origin.generation() + 1,
                survivor.isPresent() ? 1 : 3,
                lost.wallMicros() + TimeUnit.NANOSECONDS.toMicros(outageNanos),
                survivor.orElseGet(() -> backups.get(random.nextInt(backups.size()))));
    }

    private void requireGrowingTokens(Environment environment) {
        for (int group = 0; group < highestRevisions.size(); group++) {
            GroupChecker checker = environment.checkers.get(group);
            if (checker.hasRecovered()) {
                if (checker.firstRevision() <= highestRevisions.get(group)) {
                    throw new Violation(
                            "E1",
                            "group " + group + " of store " + environment.origin.generation() + " began at revision "
                                    + checker.firstRevision() + ", and an earlier store had reached "
                                    + highestRevisions.get(group));
                }
                highestRevisions.set(group, checker.nextRevision() - 1);
            }
        }
    }
}
