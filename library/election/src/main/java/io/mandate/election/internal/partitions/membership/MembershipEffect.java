package io.mandate.election.internal.partitions.membership;

import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.time.Moment;
import java.util.List;

/**
 * An action that the {@link Membership} state machine asks its driver to perform, such as writing the plan or
 * campaigning for partitions. Effects must be executed in order.
 */
public sealed interface MembershipEffect {
    /** Read the plan, and then the members and the settings. */
    record ReadWorkload(long attempt) implements MembershipEffect {}

    /** Replace the plan, if it still has this version. */
    record WritePlan(long attempt, long expectedVersion, Plan plan) implements MembershipEffect {}

    /** Campaign for these partitions. */
    record Campaign(List<Integer> partitions) implements MembershipEffect {
        public Campaign {
            partitions = List.copyOf(partitions);
        }
    }

    /** Ask the work of these partitions to finish, then leave their elections. */
    record Resign(List<Integer> partitions) implements MembershipEffect {
        public Resign {
            partitions = List.copyOf(partitions);
        }
    }

    /** This member is now the standby of these partitions, and of no others. */
    record StandBy(List<Integer> partitions) implements MembershipEffect {
        public StandBy {
            partitions = List.copyOf(partitions);
        }
    }

    /** Tell the other members that this member takes no more partitions. */
    record AnnounceLeaving() implements MembershipEffect {}

    /** The member has released all partitions: release its name. */
    record Deregister() implements MembershipEffect {}

    /** Send a {@link MembershipEvent.Tick} at this time. This replaces the wake-up that was requested before. */
    record WakeAt(Moment when) implements MembershipEffect {}
}
