package io.mandate.election.internal.partitions.plan;

/**
 * The properties of a workload's member that the {@link Planner} uses to assign partitions.
 *
 * @param weight its share relative to the others': 1 to {@value #WEIGHT_MAX}
 * @param capacity the largest number of partitions it owns, at least 1; {@link Integer#MAX_VALUE} for no limit
 * @param zone the same for members that fail together; empty for none
 * @param draining whether it gives all partitions away and takes none
 */
public record PlanMember(String name, int weight, int capacity, String zone, boolean draining) {
    /** The largest weight. The range is fine enough for any difference between machines. */
    public static final int WEIGHT_MAX = 1_000;

    public PlanMember {
        if (name.isEmpty() || !isPlain(name) || !isPlain(zone)) {
            throw new IllegalArgumentException("the member '" + name + "' in zone '" + zone
                    + "' has no name, or one with a control character: choose a printable name");
        }
        if (weight < 1 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException(
                    "a weight of " + weight + " of member " + name + " is not between 1 and " + WEIGHT_MAX);
        }
        if (capacity < 1) {
            throw new IllegalArgumentException("a capacity of " + capacity + " of member " + name
                    + " is less than 1: to give a member no partitions, drain it");
        }
    }

    static boolean isPlain(String text) {
        return text.chars().noneMatch(Character::isISOControl);
    }
}
