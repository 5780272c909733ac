package io.mandate.election.internal.partitions.plan;

/**
 * Counts down how many more partitions each member may receive while the {@link Planner} assigns them. A member first
 * gets the rest of its share, rounded down. An eligible member may then take one of the spare partitions that the
 * rounding has left. Confined to one thread.
 */
final class Capacity {
    private final int[] due;
    private final boolean[] mayHaveOneMore;
    private int spare;
    private int all;

    /**
     * Creates the initial capacity. The caller must not use the arrays any more.
     *
     * @param due how many more partitions each member is certain to get
     * @param mayHaveOneMore which members may get one partition more than {@code due}
     * @param spare how many of these members get one more
     */
    Capacity(int[] due, boolean[] mayHaveOneMore, int spare) {
        this.due = due;
        this.mayHaveOneMore = mayHaveOneMore;
        this.spare = spare;
        this.all = spare;
        for (int one : due) {
            all += one;
        }
    }

    /** The capacity of all members together. */
    int all() {
        return all;
    }

    boolean has(int member) {
        return due[member] > 0 || (spare > 0 && mayHaveOneMore[member]);
    }

    void take(int member) {
        if (due[member] > 0) {
            due[member]--;
        } else {
            mayHaveOneMore[member] = false;
            spare--;
        }
        all--;
    }
}
