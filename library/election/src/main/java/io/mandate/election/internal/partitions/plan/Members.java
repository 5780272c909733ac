package io.mandate.election.internal.partitions.plan;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The input of the {@link Planner}: the current members of a partitioned workload, and the partitions that an operator
 * has pinned to a member.
 *
 * @param members in the order of their names, which are unique; at most {@value #MEMBERS_MAX}
 * @param pins the name of the member that must own each pinned partition, whenever it is active and has capacity
 */
public record Members(List<PlanMember> members, SortedMap<Integer, String> pins) {
    /** The limit of members. It exists because a plan names all members, and must fit into one value of the store. */
    public static final int MEMBERS_MAX = 1_000;

    public Members {
        if (members.size() > MEMBERS_MAX) {
            throw new IllegalArgumentException(members.size() + " members are more than " + MEMBERS_MAX
                    + ": let each take more partitions, or split the workload");
        }
        members =
                members.stream().sorted(Comparator.comparing(PlanMember::name)).toList();
        for (int i = 1; i < members.size(); i++) {
            if (members.get(i).name().equals(members.get(i - 1).name())) {
                throw new IllegalArgumentException(
                        "two members are named '" + members.get(i).name() + "': give each member a name of its own");
            }
        }
        pins = Collections.unmodifiableSortedMap(new TreeMap<>(pins));
    }
}
