package io.mandate.election.internal.partitions.plan;

import io.mandate.election.internal.partitions.plan.Plan.ActiveMember;
import java.util.Arrays;
import java.util.List;

/**
 * Rendezvous hashing with bounded loads, for comparison with the planner. Each partition goes to the highest ranked
 * member below its bound: its share by weight, increased by a factor and rounded up. Ignores the previous plan, pins
 * and zones.
 */
final class BoundedRendezvous {
    private final double more;

    /** @param more 0.25 for a bound of 1.25 times the share */
    BoundedRendezvous(double more) {
        this.more = more;
    }

    Plan next(Plan plan, Members members) {
        List<PlanMember> active = TestMembers.active(members);
        int weights = active.stream().mapToInt(PlanMember::weight).sum();
        int[] bounds = active.stream()
                .mapToInt(member -> (int) Math.min(
                        member.capacity(),
                        Math.ceil((1 + more) * plan.partitions() * member.weight() / weights - 1e-9)))
                .toArray();
        Rendezvous rendezvous = Rendezvous.of(
                active.stream().map(PlanMember::name).toArray(String[]::new),
                active.stream().mapToInt(PlanMember::weight).toArray());
        int[] owners = new int[plan.partitions()];
        for (int partition = 0; partition < owners.length; partition++) {
            long ofPartition = Rendezvous.ofPartition(partition);
            int nearest = Plan.NONE;
            double least = 0;
            for (int i = 0; i < bounds.length; i++) {
                double distance = rendezvous.distance(ofPartition, i);
                if (bounds[i] > 0 && (nearest == Plan.NONE || distance < least)) {
                    nearest = i;
                    least = distance;
                }
            }
            owners[partition] = nearest;
            if (nearest != Plan.NONE) {
                bounds[nearest]--;
            }
        }
        int[] previousOwners = new int[owners.length];
        Arrays.fill(previousOwners, Plan.NONE);
        return new Plan(
                active.stream()
                        .map(member -> new ActiveMember(member.name(), member.zone(), member.weight(), false))
                        .toList(),
                List.of(),
                owners,
                previousOwners);
    }
}
