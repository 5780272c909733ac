package io.mandate.election.partition;

import java.util.List;

/**
 * A workload when it was read. Its parts are read one after another, so a simultaneous change may show in one part
 * only.
 *
 * @param paused whether operators have paused rebalancing
 * @param members by name
 * @param partitions by number; empty before the first member has joined
 */
public record WorkloadState(
        String workload, boolean paused, List<MemberState> members, List<PartitionState> partitions) {
    public WorkloadState {
        members = List.copyOf(members);
        partitions = List.copyOf(partitions);
    }
}
