package io.mandate.election.internal.partitions.membership;

import io.mandate.election.internal.partitions.plan.Members;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.partitions.plan.Planner;
import java.util.List;

/**
 * The stored state of a partitioned workload as one member has read it: the assignment of partitions (the plan), the
 * members and the operators' settings. The plan is read first, so a member that replaces it by compare-and-set has a
 * list of members that is newer than that plan.
 *
 * @param planVersion the version of the plan's key; 0 if there is no plan yet
 * @param plan which member should own which partition
 * @param members the present members, and the pins
 * @param joinOrder the members' names, in the order in which they joined
 * @param paused whether an operator has paused rebalancing, so that only partitions without an owner are assigned
 */
public record WorkloadView(long planVersion, Plan plan, Members members, List<String> joinOrder, boolean paused) {
    public WorkloadView {
        joinOrder = List.copyOf(joinOrder);
    }

    /** Whether the plan is up to date for these members. */
    boolean isPlanCurrent() {
        return paused ? Planner.repaired(plan, members).equals(plan) : Planner.fits(plan, members);
    }

    /** The plan for these members. */
    Plan nextPlan() {
        return paused ? Planner.repaired(plan, members) : Planner.next(plan, members);
    }
}
