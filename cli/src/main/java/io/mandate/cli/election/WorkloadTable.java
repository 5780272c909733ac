package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.election.partition.MemberState;
import io.mandate.election.partition.PartitionState;
import io.mandate.election.partition.WorkloadState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The table that {@code mandate partitions} prints. */
final class WorkloadTable {
    private static final String MEMBER = "%-20s %-10s %6s %8s %7s %5s  %-8s %s";
    private static final String PARTITION = "%-9s %-20s %-20s %-10s %-24s %s";

    private WorkloadTable() {}

    /** Returns a line for each member, then for each partition if {@code all} is set, and last a summary. */
    static List<String> lines(WorkloadState state, boolean all) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                MEMBER, "MEMBER", "ZONE", "WEIGHT", "CAPACITY", "PLANNED", "OWNED", "DRAINING", "LABELS"));
        state.members().forEach(member -> lines.add(line(member)));
        if (all) {
            lines.add("");
            lines.add(String.format(PARTITION, "PARTITION", "OWNER", "PLANNED", "TOKEN", "SINCE", "PINNED"));
            state.partitions().forEach(partition -> lines.add(line(partition)));
        }
        lines.add("");
        lines.add(summary(state));
        return lines.stream().map(String::stripTrailing).toList();
    }

    private static String line(MemberState member) {
        return String.format(
                MEMBER,
                Fields.printable(member.name()),
                member.zone().isEmpty() ? "-" : Fields.printable(member.zone()),
                member.weight(),
                member.capacity() == Integer.MAX_VALUE ? "-" : member.capacity(),
                member.planned(),
                member.owned(),
                member.draining() ? "yes" : "no",
                labels(member.labels()));
    }

    private static String labels(Map<String, String> labels) {
        return new TreeMap<>(labels)
                .entrySet().stream()
                        .map(label -> Fields.printable(label.getKey() + "=" + label.getValue()))
                        .collect(Collectors.joining(" "));
    }

    private static String line(PartitionState partition) {
        String planned = partition.planned().map(Fields::printable).orElse("nobody");
        return String.format(
                PARTITION,
                partition.partition(),
                partition.owner().map(Fields::printable).orElse("nobody"),
                partition.isMoving() ? planned : "-",
                partition.token() == 0 ? "-" : partition.token(),
                partition
                        .since()
                        .map(since -> since.truncatedTo(ChronoUnit.MILLIS))
                        .map(Instant::toString)
                        .orElse("-"),
                partition.pinned().map(Fields::printable).orElse("-"));
    }

    /** Returns a line with the numbers of owned, moving and unowned partitions. Moving ones also count as owned. */
    static String summary(WorkloadState state) {
        long owned = WorkloadFields.owned(state);
        long moving = WorkloadFields.moving(state);
        return String.format(
                "%s: %d partitions, %d owned, %d moving, %d unowned; %d members; rebalancing %s",
                state.workload(),
                state.partitions().size(),
                owned,
                moving,
                state.partitions().size() - owned,
                state.members().size(),
                state.paused() ? "paused" : "on");
    }
}
