package io.mandate.election.internal.partitions.plan;

import java.util.List;

/**
 * How many partitions each member gets: its share by weight, but at least the partitions pinned to it and at most its
 * capacity. The partitions that a member cannot take are shared by weight among the other members. Shares are seldom
 * integers: each member gets at least {@link #floor}, and {@link #spare} of the members that {@link #mayHaveOneMore}
 * get one more. If there is not enough capacity for all partitions, each member gets its capacity.
 *
 * <p>The shares are found in rounds. In each round, the members whose share is not fixed yet divide the remaining
 * partitions by weight. Some shares may then be above the member's capacity, and some below its number of pins. The
 * group whose violations have the larger sum is fixed at its bounds. (CSS resolves flexible lengths in the same way,
 * and for the same reason: fixing these members can only increase the violations on that side, so no member is fixed
 * wrongly.) There is at most one round for each member, and mostly one or two.
 */
final class Quotas {
    private final List<PlanMember> members;
    private final int[] atLeast;
    private final boolean[] fixed;
    private final int[] floors;
    private final boolean[] mayHaveOneMore;

    /**
     * The number of partitions that are left for the members whose share is not fixed. {@code weights} is the sum of
     * those members' weights.
     */
    private long toShare;

    private long weights;

    /** @param atLeast how many partitions are pinned to each member: at most its capacity */
    Quotas(List<PlanMember> members, int[] atLeast, int partitions) {
        this.members = members;
        this.atLeast = atLeast;
        this.fixed = new boolean[members.size()];
        this.floors = new int[members.size()];
        this.mayHaveOneMore = new boolean[members.size()];
        this.toShare = partitions;
        this.weights = members.stream().mapToLong(PlanMember::weight).sum();
        while (weights > 0 && fixMore()) {}
        shareTheRest();
    }

    int floor(int member) {
        return floors[member];
    }

    /** Whether the member's exact share is more than its {@link #floor}. */
    boolean mayHaveOneMore(int member) {
        return mayHaveOneMore[member];
    }

    /** How many partitions are left when each member has its floor; 0 if there is not enough capacity for all. */
    int spare() {
        return weights > 0 ? Math.toIntExact(toShare) : 0;
    }

    /** Runs one round, and returns whether it has fixed the share of another member. */
    private boolean fixMore() {
        long[] beyond = new long[floors.length];
        long violation = 0;
        for (int i = 0; i < beyond.length; i++) {
            beyond[i] = fixed[i] ? 0 : beyondBounds(i);
            violation += beyond[i];
        }
        long weightsBefore = weights;
        for (int i = 0; i < beyond.length; i++) {
            boolean over = beyond[i] > 0 && violation >= 0;
            boolean under = beyond[i] < 0 && violation <= 0;
            if (over || under) {
                fixed[i] = true;
                floors[i] = over ? members.get(i).capacity() : atLeast[i];
                toShare -= floors[i];
                weights -= members.get(i).weight();
            }
        }
        return weights < weightsBefore;
    }

    /**
     * Returns by how much a member's share is out of its bounds, multiplied by {@code weights} to avoid fractions. It
     * is positive above the member's capacity, negative below its number of pins, and 0 in between.
     */
    private long beyondBounds(int member) {
        long part = members.get(member).weight() * toShare;
        long most = members.get(member).capacity() * weights;
        long least = atLeast[member] * weights;
        return part > most ? part - most : Math.min(0, part - least);
    }

    private void shareTheRest() {
        long all = toShare;
        for (int i = 0; i < floors.length; i++) {
            if (!fixed[i]) {
                long part = members.get(i).weight() * all;
                floors[i] = Math.toIntExact(part / weights);
                mayHaveOneMore[i] = part % weights > 0;
                toShare -= floors[i];
            }
        }
    }
}
