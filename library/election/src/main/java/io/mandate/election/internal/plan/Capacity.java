package io.mandate.election.internal.plan;

/**
 * How many more partitions each active member gets: those due to it, and then possibly one more, while spare ones are
 * left. Confined to one thread.
 */
final class Capacity {
    private final int[] due;
    private final boolean[] mayHaveOneMore;
    private int spare;
    private int all;

    /**
     * The capacity at the beginning. The arrays must not be used by the caller any more.
     *
     * @param mayHaveOneMore which members may get one more than is due to them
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

    boolean isDueTo(int member) {
        return due[member] > 0;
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
