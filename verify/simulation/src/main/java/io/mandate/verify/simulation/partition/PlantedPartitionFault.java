package io.mandate.verify.simulation.partition;

import io.mandate.verify.simulation.guard.PlantedGuardFault;

/** A fault planted in the library or its store, to show that the simulation of partitions detects it. */
public enum PlantedPartitionFault {
    /** None. */
    NONE,
    /** A partition is released as soon as a drain is requested, while its work goes on. */
    NO_DRAIN,
    /** The key of a partition is deleted before its work has returned. */
    RELEASED_BEFORE_RETURNED,
    /** A plan is made for members that were read before the plan that it replaces. */
    MEMBERS_READ_BEFORE_THE_PLAN,
    /** A plan is written without comparing the version of the present one. */
    PLAN_WITHOUT_COMPARE,
    /** The registration of a member has no lease, so it stays when the member dies. */
    REGISTRATION_WITHOUT_LEASE,
    /** Leaders write without the guard. */
    GUARD_REMOVED(PlantedGuardFault.REMOVED),
    /** The guard refuses the larger token instead of the smaller. */
    GUARD_REFUSES_THE_LARGER(PlantedGuardFault.REFUSES_THE_LARGER),
    /** All leaders give the guard the same token. */
    GUARD_SEES_ONE_TOKEN(PlantedGuardFault.SEES_ONE_TOKEN),
    /** The guard's comparison and the write are two steps. */
    GUARD_COMPARES_BEFORE(PlantedGuardFault.COMPARES_BEFORE),
    /** The guard does not remember which operations were applied. */
    GUARD_FORGETS_OPERATIONS(PlantedGuardFault.FORGETS_OPERATIONS);

    private final PlantedGuardFault guard;

    PlantedPartitionFault() {
        this(PlantedGuardFault.NONE);
    }

    PlantedPartitionFault(PlantedGuardFault guard) {
        this.guard = guard;
    }

    PlantedGuardFault guard() {
        return guard;
    }
}
