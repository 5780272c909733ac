package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.election.partition.MemberState;
import io.mandate.election.partition.PartitionState;
import io.mandate.election.partition.WorkloadState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@code mandate partitions} prints for scripts. The first field says whether a line is about a member, a
 * partition or the workload.
 */
final class WorkloadFields {
    private WorkloadFields() {}

    /** Returns a line for each member, then for each partition if {@code all} is set, and last for the workload. */
    static List<Fields> of(WorkloadState state, boolean all) {
        List<Fields> lines = new ArrayList<>();
        state.members().forEach(member -> lines.add(ofMember(member)));
        if (all) {
            state.partitions().forEach(partition -> lines.add(ofPartition(partition)));
        }
        lines.add(new Fields()
                .with("kind", "workload")
                .with("workload", state.workload())
                .with("partitions", state.partitions().size())
                .with("owned", owned(state))
                .with("moving", moving(state))
                .with("members", state.members().size())
                .with("paused", state.paused()));
        return lines;
    }

    static long owned(WorkloadState state) {
        return state.partitions().stream()
                .filter(partition -> partition.owner().isPresent())
                .count();
    }

    static long moving(WorkloadState state) {
        return state.partitions().stream()
                .filter(partition -> partition.owner().isPresent() && partition.isMoving())
                .count();
    }

    private static Fields ofMember(MemberState member) {
        return new Fields()
                .with("kind", "member")
                .with("member", member.name())
                .with("zone", member.zone().isEmpty() ? null : member.zone())
                .with("weight", member.weight())
                .with("capacity", member.capacity() == Integer.MAX_VALUE ? null : Integer.valueOf(member.capacity()))
                .with("planned", member.planned())
                .with("owned", member.owned())
                .with("draining", member.draining())
                .with("labels", member.labels());
    }

    private static Fields ofPartition(PartitionState partition) {
        return new Fields()
                .with("kind", "partition")
                .with("partition", partition.partition())
                .with("owner", partition.owner().orElse(null))
                .with("plannedOwner", partition.planned().orElse(null))
                .withExact("token", partition.token() == 0 ? null : Long.valueOf(partition.token()))
                .with("since", partition.since().map(Instant::toString).orElse(null))
                .with("pinned", partition.pinned().orElse(null));
    }
}
