package io.mandate.election.partition;

import java.util.List;

/**
 * The state of a workload, at the time it was read. The parts are read one after another, so a concurrent change may
 * appear in only some of them.
 *
 * @param workload the name of the workload
 * @param paused whether an operator has paused rebalancing
 * @param members the members, sorted by name
 * @param partitions the partitions, sorted by number; empty before the first member has joined
 * @apiNote For applications.
 */
public record WorkloadState(
        String workload, boolean paused, List<MemberState> members, List<PartitionState> partitions) {
    /** Creates the state, with immutable copies of the lists. */
    public WorkloadState {
        members = List.copyOf(members);
        partitions = List.copyOf(partitions);
    }
}
