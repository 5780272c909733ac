package io.mandate.verify.simulation.guard;

/** A fault planted in a guard, to show that the simulations detect it. */
public enum PlantedGuardFault {
    /** None. */
    NONE,
    /** Leaders write without the guard. */
    REMOVED,
    /** The guard refuses the larger token instead of the smaller. */
    REFUSES_THE_LARGER,
    /** All leaders give the guard the same token. */
    SEES_ONE_TOKEN,
    /** The comparison and the write are two steps. */
    COMPARES_BEFORE,
    /** The guard does not remember which operations were applied. */
    FORGETS_OPERATIONS;

    /** The token that the guard is given instead of the real one. */
    long shown(long token) {
        return switch (this) {
            case REFUSES_THE_LARGER -> Long.MAX_VALUE - token;
            case SEES_ONE_TOKEN -> 1;
            default -> token;
        };
    }
}
