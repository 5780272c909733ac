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

    /** For each name in the plan, the member's index among the active members, or {@code NONE}. */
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

    /**
     * Returns the index of a partition's owner among the active members; {@code NONE} if it had no owner, or the owner
     * is not active.
     */
    int owner(int partition) {
        return nowAt(plan.ownerAt(partition));
    }

    /** Whether a partition had an owner. */
    boolean hadOwner(int partition) {
        return plan.ownerAt(partition) != NONE;
    }

    /**
     * Returns the index of a partition's previous owner among the active members; {@code NONE} if it has no previous
     * owner, or that member is not active.
     */
    int previousOwner(int partition) {
        return nowAt(plan.previousOwnerAt(partition));
    }

    /**
     * Returns the zone of a partition's owner if the owner has left, and otherwise the empty string. The planner avoids
     * that zone, because whatever made the owner fail may make other members there fail too.
     */
    String zoneLeft(int partition) {
        return hadOwner(partition) && owner(partition) == NONE
                ? plan.memberAt(plan.ownerAt(partition)).zone()
                : "";
    }

    /**
     * Returns the name index of a partition's previous owner for the case that the partition stays with its owner, or
     * {@code NONE}.
     */
    int previousOwnerIfKept(int partition) {
        return plan.previousOwnerAt(partition);
    }

    /**
     * Returns the name index of a partition's previous owner for the case that its owner has left, or {@code NONE}. The
     * result is the owner that left, unless an earlier previous owner is active.
     */
    int previousOwnerIfReleased(int partition) {
        return previousOwner(partition) == NONE && hadOwner(partition)
                ? plan.ownerAt(partition)
                : plan.previousOwnerAt(partition);
    }

    /**
     * Returns the number of names in the plan. The active members come first, and then the remembered names, starting
     * with the member that left most recently.
     */
    int names() {
        return nowAt.length;
    }

    String nameAt(int name) {
        return plan.nameAt(name);
    }

    /** Translates a name's index in the plan to the member's index among the active members, or to {@code NONE}. */
    int nowAt(int name) {
        return name == NONE ? NONE : nowAt[name];
    }
}
