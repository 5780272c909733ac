package io.mandate.verify.nemesis.application;

/**
 * What a seed of the changes does. Forty successive seeds have each combination.
 *
 * @param onNode whether the application begins on a node of Mandate, and not on a table of PostgreSQL
 * @param frozen whether the leader is paused in a guarded transaction when the change comes
 * @param upgradeMoves whether the deployment of the present build also moves the election to another store
 */
record ChangePlan(Change change, boolean onNode, boolean frozen, boolean upgradeMoves) {
    static ChangePlan of(long seed) {
        Change[] changes = Change.values();
        int index = Math.floorMod(seed - 1, changes.length);
        Change change = changes[index];
        long lap = Math.floorDiv(seed - 1, changes.length);
        boolean harder = Math.floorMod(lap, 2) == 1;
        boolean onNode = switch (change) {
            case TABLE_MOVED, TABLE_CHANGED_WITHOUT_MOVE, SYNCHRONOUS_FAILOVER -> false;
            default -> Math.floorMod(index + lap + lap / 2, 2) == 1;
        };
        // The harder form of an upgrade has a move in place of a frozen leader.
        boolean upgrade = change == Change.BUILD_UPGRADED;
        return new ChangePlan(change, onNode, harder && !upgrade, harder && upgrade);
    }

    boolean needsNode() {
        return onNode || upgradeMoves || change == Change.STORE_MOVED || change == Change.STORE_CHANGED_WITHOUT_MOVE;
    }

    /** Whether a fault may cut a run of the job off, so that its slot is lost. */
    boolean cutsRunsOff() {
        return frozen || change == Change.SYNCHRONOUS_FAILOVER;
    }

    @Override
    public String toString() {
        return change
                + (onNode ? " on Mandate" : " on PostgreSQL")
                + (frozen ? " with a frozen leader" : "")
                + (upgradeMoves ? " with a move" : "");
    }
}
