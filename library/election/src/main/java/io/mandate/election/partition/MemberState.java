package io.mandate.election.partition;

import java.util.Map;

/**
 * A member when it was read.
 *
 * @param capacity the largest number of partitions it owns; {@link Integer#MAX_VALUE} for no limit
 * @param zone empty for none
 * @param draining whether it gives all partitions away, by its own decision or an operator's
 * @param planned how many partitions it should own
 * @param owned how many it owns
 */
public record MemberState(
        String name,
        int weight,
        int capacity,
        String zone,
        boolean draining,
        Map<String, String> labels,
        int planned,
        int owned) {
    public MemberState {
        labels = Map.copyOf(labels);
    }
}
