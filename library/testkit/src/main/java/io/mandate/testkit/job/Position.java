package io.mandate.testkit.job;

/**
 * The place of a step within a run, by which one trial tells the next where to stop.
 *
 * <p>The job's own steps are its statements, their commits, and the work of its pieces. All other steps are counted
 * apart, because their number varies between runs: a guard polls or checks a table, a background thread of Mandate
 * sends a query, or an id generator reserves ids. With a single count, such a step would shift all later ones, and the
 * trials could pass over a step of the job.
 *
 * @param ownSteps the number of the job's own steps before this step
 * @param otherSteps the number of other steps since the last own step, or the highest int if this is an own step
 */
record Position(int ownSteps, int otherSteps) {
    static final Position START = new Position(0, 0);

    /** A position that no run reaches. */
    static final Position NEVER = new Position(Integer.MAX_VALUE, 0);

    private static final int OWN = Integer.MAX_VALUE;

    /** Returns the position of the job's first own step at or after this position. */
    Position ownStep() {
        return new Position(ownSteps, OWN);
    }

    /** Returns the lowest position after this one. */
    Position next() {
        return otherSteps == OWN ? new Position(ownSteps + 1, 0) : new Position(ownSteps, otherSteps + 1);
    }

    boolean isBefore(Position other) {
        return ownSteps == other.ownSteps ? otherSteps < other.otherSteps : ownSteps < other.ownSteps;
    }
}
