package io.mandate.election.partition;

import java.util.Map;

/**
 * The state of one member of a workload, at the time it was read.
 *
 * @param name the name of the member
 * @param weight the member's share of the partitions, relative to the other members
 * @param capacity the maximum number of partitions that the member may own; {@link Integer#MAX_VALUE} for no limit
 * @param zone the member's zone; empty if it has none
 * @param draining whether the member hands over all its partitions, by its own decision or an operator's
 * @param labels the member's labels, by name
 * @param planned the number of partitions that the plan assigns to the member
 * @param owned the number of partitions that the member owns
 * @apiNote For applications.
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
    /** Creates the state, with an immutable copy of the labels. */
    public MemberState {
        labels = Map.copyOf(labels);
    }
}
