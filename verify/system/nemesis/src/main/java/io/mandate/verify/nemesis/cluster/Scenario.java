package io.mandate.verify.nemesis.cluster;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The plan of one seed: a fault alone, and then pairs. Successive seeds begin with each fault in turn.
 *
 * @param rounds each with the faults that last at the same time, in the order in which they begin and end
 */
record Scenario(long seed, Size size, int nodes, int groups, List<List<Fault>> rounds) {
    static final List<Fault> SMALL_FAULTS =
            List.copyOf(EnumSet.range(Fault.MINORITY_CUT_OFF, Fault.DESCRIPTORS_EXHAUSTED));

    /** Without those that etcd cannot have or does not meet in its preallocated files, and those that come alone. */
    static final List<Fault> LARGE_FAULTS = List.copyOf(EnumSet.complementOf(EnumSet.of(
            Fault.CLOCK_JUMPS,
            Fault.DISK_FULL,
            Fault.MEMBER_REPLACED,
            Fault.ROLLING_UPGRADE,
            Fault.DESCRIPTORS_EXHAUSTED)));

    private static final int PAIRS = 2;
    private static final int SEVERAL_GROUPS = 4;

    static Scenario of(long seed, Size size, Subject subject) {
        return size == Size.LARGE ? large(seed) : small(seed, subject);
    }

    /** A seed has the same plan for every subject, without the faults and groups that the subject cannot have. */
    private static Scenario small(long seed, Subject subject) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = random.nextInt(3) == 0 ? Network.NODES_MAX : 3;
        int groups = random.nextInt(3) == 0 && subject != Subject.ETCD ? SEVERAL_GROUPS : 1;
        List<List<Fault>> rounds = new ArrayList<>();
        rounds.add(List.of(inTurn(SMALL_FAULTS, seed - 1)));
        for (int pair = 0; pair < PAIRS; pair++) {
            rounds.add(List.of(any(random, Fault.Layer.AROUND), any(random, Fault.Layer.NODE)));
        }
        return new Scenario(
                seed,
                Size.SMALL,
                nodes,
                groups,
                rounds.stream()
                        .map(round -> round.stream().filter(subject::canSuffer).toList())
                        .filter(round -> !round.isEmpty())
                        .toList());
    }

    /** These plans are few, so the faults of the pair come in turn too, and change their partners after each turn. */
    private static Scenario large(long seed) {
        List<Fault> around = only(LARGE_FAULTS, Fault.Layer.AROUND);
        Fault inNode = inTurn(only(LARGE_FAULTS, Fault.Layer.NODE), seed - 1 + Math.floorDiv(seed - 1, around.size()));
        Fault sequence = inTurn(only(LARGE_FAULTS, Fault.Layer.SEQUENCE), seed - 1);
        return new Scenario(
                seed, Size.LARGE, 3, 1, List.of(List.of(sequence), List.of(inTurn(around, seed - 1), inNode)));
    }

    private static Fault inTurn(List<Fault> faults, long turn) {
        return faults.get(Math.floorMod(turn, faults.size()));
    }

    private static Fault any(SplittableRandom random, Fault.Layer layer) {
        List<Fault> faults = only(SMALL_FAULTS, layer);
        return faults.get(random.nextInt(faults.size()));
    }

    private static List<Fault> only(List<Fault> faults, Fault.Layer layer) {
        return faults.stream().filter(fault -> fault.layer == layer).toList();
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
