package io.mandate.verify.nemesis.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The plan of one seed: a fault alone, and then two pairs. Successive seeds begin with each fault in turn.
 *
 * @param rounds each with the faults that last at the same time, in the order in which they begin and end
 */
record Scenario(long seed, int nodes, int groups, List<List<Fault>> rounds) {
    private static final int PAIRS = 2;
    private static final int SEVERAL_GROUPS = 4;

    /** A seed has the same plan for every subject, without the faults and groups that the subject cannot have. */
    static Scenario of(long seed, Subject subject) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = random.nextInt(3) == 0 ? Network.NODES_MAX : 3;
        int groups = random.nextInt(3) == 0 && subject != Subject.ETCD ? SEVERAL_GROUPS : 1;
        List<List<Fault>> rounds = new ArrayList<>();
        List<Fault> all = List.of(Fault.values());
        rounds.add(List.of(all.get(Math.floorMod(seed - 1, all.size()))));
        for (int pair = 0; pair < PAIRS; pair++) {
            rounds.add(List.of(any(random, Fault.Layer.AROUND), any(random, Fault.Layer.NODE)));
        }
        return new Scenario(
                seed,
                nodes,
                groups,
                rounds.stream()
                        .map(round -> round.stream().filter(subject::canSuffer).toList())
                        .filter(round -> !round.isEmpty())
                        .toList());
    }

    private static Fault any(SplittableRandom random, Fault.Layer layer) {
        List<Fault> faults = Arrays.stream(Fault.values())
                .filter(fault -> fault.layer == layer)
                .toList();
        return faults.get(random.nextInt(faults.size()));
    }

    /** Whether the cluster begins with the latest release. */
    boolean upgrades() {
        return rounds.get(0).contains(Fault.ROLLING_UPGRADE);
    }

    @Override
    public String toString() {
        return nodes + " nodes, " + groups + (groups == 1 ? " group, " : " groups, ") + rounds;
    }
}
