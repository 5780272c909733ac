package io.mandate.verify.nemesis.cluster;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Which nodes and links the faults of a round have struck. It follows from what was done, and no node is asked. */
final class Harm {
    private final int nodes;
    private final BitSet unsound = new BitSet();
    private final BitSet cut = new BitSet();

    Harm(int nodes) {
        this.nodes = nodes;
    }

    void strike(int node) {
        unsound.set(node);
    }

    void strikeAll() {
        unsound.set(0, nodes);
    }

    void separate(List<Integer> one, List<Integer> other) {
        for (int from : one) {
            for (int to : other) {
                cut.set(from * nodes + to);
                cut.set(to * nodes + from);
            }
        }
    }

    void clear() {
        unsound.clear();
        cut.clear();
    }

    /** Whether a majority of the nodes is sound, and each of them reaches the others. */
    boolean sparesMajority() {
        return IntStream.range(0, 1 << nodes)
                .mapToObj(members -> BitSet.valueOf(new long[] {members}))
                .anyMatch(set -> set.cardinality() > nodes / 2 && !set.intersects(unsound) && isConnected(set));
    }

    private boolean isConnected(BitSet set) {
        return set.stream().allMatch(from -> set.stream().noneMatch(to -> cut.get(from * nodes + to)));
    }
}
