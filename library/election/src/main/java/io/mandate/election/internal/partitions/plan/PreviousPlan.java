package io.mandate.election.internal.partitions.plan;

import static io.mandate.election.internal.partitions.plan.Plan.NONE;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A view of the previous {@link Plan} for the {@link Planner}. Plans refer to members by index, so this class
 * translates the old indices to positions in the current list of active members. Immutable.
 */
final class PreviousPlan {
    private final Plan plan;

    /** The active member of each name in the plan, or none. */
    private final int[] nowAt;

    PreviousPlan(Plan plan, List<PlanMember> active) {
        this.plan = plan;
        Map<String, Integer> memberAt = new HashMap<>();
        for (int i = 0; i < active.size(); i++) {
            memberAt.put(active.get(i).name(), i);
        }
        this.nowAt = new int[plan.names()];
        for (int i = 0; i < nowAt.length; i++) {
            nowAt[i] = memberAt.getOrDefault(plan.nameAt(i), NONE);
        }
    }

    int partitions() {
        return plan.partitions();
    }

    /** The active member that owned a partition, or none. */
    int owner(int partition) {
        return nowAt(plan.ownerAt(partition));
    }

    /** Whether a partition had an owner. */
    boolean hadOwner(int partition) {
        return plan.ownerAt(partition) != NONE;
    }

    /** The active member that is the previous owner of a partition, or none. */
    int previousOwner(int partition) {
        return nowAt(plan.previousOwnerAt(partition));
    }

    /** The zone of a partition's owner if that left: what made it fail may make others in its zone fail. */
    String zoneLeft(int partition) {
        return hadOwner(partition) && owner(partition) == NONE
                ? plan.memberAt(plan.ownerAt(partition)).zone()
                : "";
    }

    /** The name of a partition's previous owner if it stays with its owner, as an index; or none. */
    int previousOwnerIfKept(int partition) {
        return plan.previousOwnerAt(partition);
    }

    /**
     * The name of a partition's previous owner if its owner left, as an index; or none. It is the owner that left,
     * unless there is an earlier one that is active.
     */
    int previousOwnerIfReleased(int partition) {
        return previousOwner(partition) == NONE && hadOwner(partition)
                ? plan.ownerAt(partition)
                : plan.previousOwnerAt(partition);
    }

    /** The number of names: of the active members, followed by those remembered, those that left last first. */
    int names() {
        return nowAt.length;
    }

    String nameAt(int name) {
        return plan.nameAt(name);
    }

    /** The active member of a name, or none. */
    int nowAt(int name) {
        return name == NONE ? NONE : nowAt[name];
    }
}
